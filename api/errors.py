"""Maps error codes to HTTP statuses."""

from suyton.domain import errors

STATUS_BY_ERROR_CLASS = {
    errors.Malformed: 400,
    errors.Forbidden: 403,
    errors.NotFound: 404,
    errors.NotNow: 409,
    errors.TooLarge: 413,
    errors.Invalid: 422,
    errors.TooOften: 429,
    errors.Unavailable: 503,
}

REFUSAL_STATUSES: dict[str, int] = {
    code: next(status for kind, status in STATUS_BY_ERROR_CLASS.items() if issubclass(refusal, kind))
    for code, refusal in errors.ALL_ERRORS.items()
}

API_ERROR_STATUSES: dict[str, int] = {
    "idempotency_key_missing": 400,
    "request_refused": 400,
    "not_signed_in": 401,
    "sign_in_refused": 401,
    "csrf_missing": 403,
    "token_reads_only": 403,
    "token_narrow": 403,
    "key_refused": 403,
    "not_found": 404,
    "log_unsigned": 409,
    "method_not_allowed": 405,
    "request_too_slow": 408,
    "request_too_large": 413,
    "charset_refused": 415,
    "request_invalid": 422,
    "parameter_unknown": 422,
    "too_many_attempts": 429,
    "too_many_requests": 429,
    "internal_error": 500,
    "register_away": 503,
    "exports_busy": 503,
}

RETRY_AFTER_SECONDS = 2


class ApiFault(Exception):
    """An error of the HTTP layer; ``code`` is a key of `API_ERROR_STATUSES`."""

    def __init__(self, code: str, **facts: str) -> None:
        self.code = code
        self.facts = facts
        super().__init__(code)


class SignInRefused(ApiFault):
    """The login or the password is wrong; the caller is not told which."""

    def __init__(self) -> None:
        super().__init__("sign_in_refused")


def get_http_status(error: errors.DomainError) -> int:
    return REFUSAL_STATUSES[error.code]
