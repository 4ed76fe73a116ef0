"""``suyton log-key`` and ``suyton witness``: neither needs a database or any other setting."""

import argparse
import sys
from pathlib import Path

import uvicorn
from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from suyton.settings import SettingsFault
from suyton.transparency.configured import new_key
from suyton.transparency.tree import ProofFault
from suyton.transparency.witnessing import WitnessResponse, WitnessState

MAX_CHECKPOINT_BYTES = 64 * 1024
"""The size limit of a checkpoint with its proof: enough for 60 hashes and 100 signatures."""


def new_log_key(file: Path, name: str) -> int:
    """Create the transparency log's signing key, and print its public key."""
    try:
        public = new_key(file, name)
    except SettingsFault as error:
        sys.stderr.write(f"{error}\n")
        return 2
    sys.stdout.write(
        f"{file} signs the log. Its public key, for witnesses and auditors:\n{public}\n"
    )
    return 0


def witness(args: argparse.Namespace) -> int:
    """Check a log once, or serve as a witness. Return 1 if the log was rewritten."""
    try:
        state = WitnessState.open(args.file, args.name, args.follow)
    except (ProofFault, OSError, ValueError, KeyError) as error:
        sys.stderr.write(f"{args.file} cannot be used: {error}.\n")
        return 2
    sys.stdout.write(f"This witness signs with\n{state.key}\n")
    if args.look:
        return _check_log_once(state, args.look)
    if args.port:
        uvicorn.run(create_witness_app(state), host=args.host, port=args.port, log_level="warning")
    return 0


def _check_log_once(state: WitnessState, url: str) -> int:
    try:
        seen = state.look(url.rstrip("/"))
    except ProofFault as error:
        sys.stderr.write(f"✗ This log is not what it was: {error}. Keep this witness's file.\n")
        return 1
    except OSError as error:
        sys.stderr.write(f"The log cannot be reached: {error}.\n")
        return 2
    sys.stdout.write(f"✓ The log has only grown. It has {seen.size} entries now:\n\n{seen}")
    return 0


def create_witness_app(state: WitnessState) -> Starlette:
    """Build the witness's HTTP application (C2SP, tlog-witness)."""

    async def add_checkpoint(request: Request) -> Response:
        body = b""
        async for chunk in request.stream():
            body += chunk
            if len(body) > MAX_CHECKPOINT_BYTES:
                return Response(status_code=413)
        return _make_response(
            await run_in_threadpool(state.add_checkpoint, body.decode(errors="replace"))
        )

    async def last(request: Request) -> Response:
        return _make_response(state.shown(request.path_params["origin"]))

    return Starlette(
        routes=[
            Route("/add-checkpoint", add_checkpoint, methods=["POST"]),
            Route("/{origin}/checkpoint", last),
        ]
    )


def _make_response(answer: WitnessResponse) -> Response:
    return Response(answer.body, answer.status, media_type=answer.kind)
