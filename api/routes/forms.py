"""Form-encoded variants of JSON operations, so that each takes one curl command."""

from typing import TypeVar

from fastapi import APIRouter, Request, Response
from fastapi.exceptions import RequestValidationError
from pydantic import BaseModel, ValidationError
from starlette.datastructures import FormData, Headers, UploadFile
from starlette.responses import PlainTextResponse
from starlette.routing import Match
from starlette.types import Scope

from api.errors import RequestInvalid
from api.routes.nominations import propose_nomination
from api.routes.people import issue_api_token
from api.schemas.fields import check_file_metadata_text
from api.schemas.people import ProgramSignIn
from api.schemas.request_bodies import Proposal
from api.web.auth.identity import IdempotencyKey, SignedIn
from api.web.container import AppContainer
from api.web.middleware.body_limit import accepts_uploads
from api.web.routing import JsonRoute
from suyton.domain.audit import Receipt

FORM_CONTENT_TYPES = ("multipart/form-data", "application/x-www-form-urlencoded")
MAX_FILES = 100

ModelT = TypeVar("ModelT", bound=BaseModel)


class FormRoute(JsonRoute):
    """Matches only form requests, leaving others to the JSON route at the same path."""

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        found, child_scope = super().matches(scope)
        content_type = "" if found is Match.NONE else Headers(scope=scope).get("content-type", "")
        return (found if content_type.startswith(FORM_CONTENT_TYPES) else Match.NONE), child_scope


router = APIRouter(route_class=FormRoute, include_in_schema=False)


def parse_form_as_model(model: type[ModelT], form: FormData) -> ModelT:
    """Validate the form as `model`; raise RequestValidationError for invalid fields, as for a JSON body."""
    # A browser also sends the fields that were left empty.
    fields: dict[str, object] = {name: value for name, value in form.items() if value and isinstance(value, str)}
    if "initiatives" in fields:
        fields["initiatives"] = form.getlist("initiatives")
    try:
        return model.model_validate(fields)
    except ValidationError as error:
        errors = [one | {"loc": ("body", *one["loc"])} for one in error.errors()]
        raise RequestValidationError(errors) from None


@router.post("/tokens", name="token_alone")
async def issue_api_token_as_plain_text(
    request: Request, response: Response, container: AppContainer
) -> PlainTextResponse:
    """Issue a token as plain text, for a shell variable."""
    async with request.form(max_files=0) as form:
        body = parse_form_as_model(ProgramSignIn, form)
    issued = await issue_api_token(body, request, response, container)
    return PlainTextResponse(issued.token, 201, {"Location": response.headers["location"]})


@router.post("/tokens/oauth2", name="token_for_swagger")
async def issue_api_token_for_swagger(request: Request, response: Response, container: AppContainer) -> dict[str, str]:
    """Issue a token for a day, as the password flow of OAuth 2 does. Swagger UI signs in with it."""
    async with request.form(max_files=0) as form:
        fields = {"login": form.get("username", ""), "password": form.get("password", "")}
    body = parse_form_as_model(ProgramSignIn, FormData(fields, name="Swagger UI", days="1"))
    return {"access_token": (await issue_api_token(body, request, response, container)).token, "token_type": "bearer"}


@router.post("/nominations", name="propose_with_papers", status_code=201)
@accepts_uploads
async def propose_with_uploads(
    request: Request, caller: SignedIn, key: IdempotencyKey, response: Response, container: AppContainer
) -> Receipt:
    """Propose a nomination with uploads. Each file's field name is its kind of paper."""
    async with request.form(max_files=MAX_FILES) as form:
        proposal = parse_form_as_model(Proposal, form)
        files = [(kind, one) for kind, one in form.multi_items() if isinstance(one, UploadFile)]
        try:
            for kind, _ in files:
                check_file_metadata_text(kind)
        except ValueError as error:
            raise RequestInvalid(**{"body.dossier": str(error)}) from None
        papers = [await container.store_upload(one, kind, caller.account.id, caller.at) for kind, one in files]
    proposal = proposal.model_copy(update={"dossier": tuple(papers)})
    return await propose_nomination(proposal, caller, key, response, container.acts)
