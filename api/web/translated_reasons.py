"""Translates the reasons in a JSON response that the service itself wrote, and stored in Vietnamese."""

import json
from typing import Any

from fastapi import Request, Response

from api.web.auth.authentication import get_request_language
from api.web.container import get_app_container
from suyton.wording import LANGUAGES, Language, Wording

REASON_FIELDS = frozenset({"reason", "pack_reason", "chosen_because", "void", "struck"})


def translate_response(request: Request, response: Response) -> None:
    language = get_request_language(request)
    # An ETag names the exact bytes, as of a published count.
    if language == LANGUAGES[0] or response.media_type != "application/json" or "etag" in response.headers:
        return
    if response.body:
        content = json.loads(bytes(response.body))
        translate_reasons(get_app_container(request).wording, language, content)
        response.body = json.dumps(content, ensure_ascii=False, separators=(",", ":")).encode()
        response.headers["Content-Length"] = str(len(response.body))


def translate_reasons(wording: Wording, language: Language, content: Any) -> None:
    """Translate the reasons in parsed JSON, in place. What a person wrote stays unchanged."""
    if isinstance(content, list):
        for item in content:
            translate_reasons(wording, language, item)
    elif isinstance(content, dict) and {"entry", "hash"} <= content.keys():
        # An audit entry stays as it is, since its hash covers the reason.
        reason = content["entry"]["reason"]
        if (translation := wording.translate_stored_reason(language, reason)) != reason:
            content["translated_reason"] = translation
    elif isinstance(content, dict):
        for name, value in content.items():
            if name in REASON_FIELDS and value and isinstance(value, str):
                content[name] = wording.translate_stored_reason(language, value)
            else:
                translate_reasons(wording, language, value)
