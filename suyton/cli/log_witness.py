"""``suyton log-key`` and ``suyton witness``: neither needs a database or any other setting."""

import sys
from collections.abc import Sequence
from pathlib import Path

import click
import uvicorn
from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from suyton.cli.base import PORT, command, exit_on_errors, print_error
from suyton.settings import SettingsFault
from suyton.transparency.from_settings import create_log_key_file
from suyton.transparency.merkle_tree import ProofFault
from suyton.transparency.witness_server import WitnessResponse, WitnessState

MAX_CHECKPOINT_BYTES = 64 * 1024
"""The size limit of a checkpoint with its proof: enough for 60 hashes and 100 signatures."""


@command
@click.argument("file", type=Path)
@click.argument("name", help="The log's permanent name, such as thidua.example.vn/log.")
@exit_on_errors(SettingsFault)
def create_log_key(file: Path, name: str) -> None:
    public_key = create_log_key_file(file, name)
    click.echo(f"{file} signs the log. Its public key, for witnesses and auditors:\n{public_key}")


@command
@click.argument("file", type=Path, help="The witness's key and checkpoints; created if missing.")
@click.option("--name", default="", show_default=False, help="The name of a new witness, such as noivu.example.vn.")
@click.option("--follow", "log_keys", multiple=True, metavar="KEY", help="A log's public key.")
@click.option("--look", "url", metavar="URL", help="Check a log once: https://example.vn/log.")
@click.option("--host", default="127.0.0.1")
@click.option("--port", type=PORT, help="Listen there for checkpoints to cosign.")
def run_transparency_log_witness(
    file: Path, name: str, log_keys: Sequence[str], url: str | None, host: str, port: int | None
) -> int:
    try:
        state = WitnessState.load_or_create(file, name, log_keys)
    except (ProofFault, OSError, ValueError, KeyError) as error:
        return print_error(f"{file} cannot be used: {error}.")
    click.echo(f"This witness signs with\n{state.public_key}")
    if url:
        return _fetch_and_cosign_log_once(state, url)
    if port:
        uvicorn.run(create_witness_app(state), host=host, port=port, log_level="warning")
    return 0


def _fetch_and_cosign_log_once(state: WitnessState, url: str) -> int:
    try:
        checkpoint = state.fetch_and_cosign_checkpoint(url.rstrip("/"))
    except ProofFault as error:
        return print_error(f"✗ This log was rewritten: {error}. Keep this witness's file.", 1)
    except OSError as error:
        return print_error(f"The log cannot be reached: {error}.")
    sys.stdout.write(f"✓ The log has only grown. It has {checkpoint.size} entries now:\n\n{checkpoint}")
    return 0


def create_witness_app(state: WitnessState) -> Starlette:
    """Build the witness's HTTP application (C2SP, tlog-witness)."""

    async def add_checkpoint(request: Request) -> Response:
        body = b""
        async for chunk in request.stream():
            body += chunk
            if len(body) > MAX_CHECKPOINT_BYTES:
                return Response(status_code=413)
        return _make_response(await run_in_threadpool(state.handle_cosign_request, body.decode(errors="replace")))

    async def get_last_checkpoint(request: Request) -> Response:
        return _make_response(state.serve_last_checkpoint(request.path_params["origin"]))

    return Starlette(
        routes=[
            Route("/add-checkpoint", add_checkpoint, methods=["POST"]),
            Route("/{origin}/checkpoint", get_last_checkpoint),
        ]
    )


def _make_response(witness_response: WitnessResponse) -> Response:
    return Response(witness_response.body, witness_response.status, media_type=witness_response.kind)
