"""Reading the OpenAPI document."""

import re


def list_problem_codes(document, operation, status=None):
    """List the error codes that an operation documents: all, or those of the response that covers this status."""
    responses = operation["responses"]
    chosen = responses.values() if status is None else [responses.get(str(status), responses["default"])]
    shared = (
        document["components"]["responses"][response["$ref"].rpartition("/")[2]]
        for response in chosen
        if "$ref" in response
    )
    return [code for response in shared for code in re.findall(r"`(\w+)`", response["description"])]
