"""A refusal crosses Temporal as an application failure of the same code, and back."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import wraps
from typing import ParamSpec, TypeVar

from temporalio import activity
from temporalio.exceptions import ApplicationError, ApplicationErrorCategory

from suyton.domain.errors import ALL_ERRORS, DomainError

P = ParamSpec("P")
R = TypeVar("R")


def to_failure(error: DomainError) -> ApplicationError:
    """The failure that carries a refusal. Repeating a refused act cannot help, so none is retried.

    It is benign: a refusal is an answer, which no log or trace need call a failure.
    """
    return ApplicationError(
        str(error),
        error.facts,
        error.revision,
        type=error.code,
        non_retryable=True,
        category=ApplicationErrorCategory.BENIGN,
    )


def refusal_in(failure: BaseException | None) -> DomainError | None:
    """The refusal somewhere in the causes of a Temporal failure, if that is what it was."""
    while failure is not None:
        if isinstance(failure, ApplicationError) and failure.type in ALL_ERRORS:
            facts, *judged = failure.details or ({},)
            refusal = ALL_ERRORS[failure.type](**facts)
            refusal.revision = judged[0] if judged else None
            return refusal
        failure = failure.__cause__
    return None


@contextmanager
def refusals(revision: int | None = None) -> Iterator[None]:
    """Turn a refusal raised inside into its failure; ``revision`` is that of the case as judged."""
    try:
        yield
    except DomainError as error:
        error.revision = revision
        raise to_failure(error) from error


def refusing_activity(body: Callable[P, R]) -> Callable[P, R]:
    """Define an activity that a refusal ends at once. Every other fault is retried.

    Activities are defined with ``no_thread_cancel_exception``: a cancelled one finishes its
    transaction, instead of being torn out of the driver and leaving it in an unknown state.
    """

    @wraps(body)
    def with_refusals(*args: P.args, **kwargs: P.kwargs) -> R:
        with refusals():
            return body(*args, **kwargs)

    return activity.defn(no_thread_cancel_exception=True)(with_refusals)
