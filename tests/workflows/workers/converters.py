"""Connect to Temporal with another data converter, such as one that encrypts."""

from temporalio.client import Client
from temporalio.converter import DataConverter
from temporalio.testing import WorkflowEnvironment

from suyton.adapters.payloads.codec import with_payload_encryption
from suyton.adapters.payloads.converter import DATA_CONVERTER
from suyton.adapters.payloads.keys import PayloadKeys

ENCRYPTING = with_payload_encryption(DATA_CONVERTER, PayloadKeys({"k1": b"1" * 32}))


def build_environment_with_converter(server: WorkflowEnvironment, converter: DataConverter) -> WorkflowEnvironment:
    config = server.client.config() | {"data_converter": converter}
    return WorkflowEnvironment.from_client(Client(**config))
