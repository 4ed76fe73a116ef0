"""Form-encoded variants of JSON operations, so that each takes one curl command."""

from typing import TypeVar

from fastapi import Request, Response
from fastapi.exceptions import RequestValidationError
from pydantic import BaseModel, ValidationError
from starlette.datastructures import FormData, Headers, UploadFile
from starlette.responses import PlainTextResponse
from starlette.routing import Match
from starlette.types import Scope

from api.errors import ApiFault
from api.routes.nominations import propose
from api.routes.people import issue_token
from api.schemas.fields import check_file_label
from api.schemas.people import ProgramSignIn
from api.schemas.request_bodies import Proposal
from api.web.auth.identity import Key, SignedIn
from api.web.container import AppContainer
from api.web.middleware.body_limit import takes_files
from api.web.routing import QuickRoute, json_router
from suyton.domain.audit import Receipt

FORMS = ("multipart/form-data", "application/x-www-form-urlencoded")
MOST_FILES = 100

ModelT = TypeVar("ModelT", bound=BaseModel)


class FormRoute(QuickRoute):
    """Matches only form requests, leaving others to the JSON route at the same path."""

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        found, named = super().matches(scope)
        sent = "" if found is Match.NONE else Headers(scope=scope).get("content-type", "")
        return (found if sent.startswith(FORMS) else Match.NONE), named


router = json_router(route_class=FormRoute, include_in_schema=False)


def read_form(model: type[ModelT], sent: FormData) -> ModelT:
    """Validate a form's text fields as ``model``; raise RequestValidationError like JSON."""
    fields: dict[str, object] = {name: given for name, given in sent.items() if isinstance(given, str)}
    if "initiatives" in fields:
        fields["initiatives"] = sent.getlist("initiatives")
    try:
        return model.model_validate(fields)
    except ValidationError as error:
        errors = [one | {"loc": ("body", *one["loc"])} for one in error.errors()]
        raise RequestValidationError(errors) from None


@router.post("/tokens")
async def token_alone(request: Request, response: Response, container: AppContainer) -> PlainTextResponse:
    """Issue a token as plain text, for a shell variable."""
    async with request.form(max_files=0) as sent:
        body = read_form(ProgramSignIn, sent)
    issued = await issue_token(body, request, response, container)
    return PlainTextResponse(issued.token, 201, {"Location": response.headers["location"]})


@router.post("/nominations", status_code=201)
@takes_files
async def propose_with_papers(
    request: Request, caller: SignedIn, key: Key, response: Response, container: AppContainer
) -> Receipt:
    """Propose a nomination with uploads. Each file's field name is its kind of paper."""
    async with request.form(max_files=MOST_FILES) as sent:
        proposal = read_form(Proposal, sent)
        files = [(kind, one) for kind, one in sent.multi_items() if isinstance(one, UploadFile)]
        try:
            for kind, _ in files:
                check_file_label(kind)
        except ValueError as error:
            raise ApiFault("request_invalid", **{"body.dossier": str(error)}) from None
        papers = [await container.take_in(one, kind, caller.account.id, caller.at) for kind, one in files]
    proposal = proposal.model_copy(update={"dossier": tuple(papers)})
    return await propose(proposal, caller, key, response, container)
