"""The last fault of a run: the database is put back to an older copy, while Temporal and the service keep running."""

from concurrent.futures import ThreadPoolExecutor

import psycopg

from tests.faults.machinery import ServiceUnderFaults
from tests.faults.people import Crowd, Doors

BLOCS = 2
"""One bloc's whole year is lost and sent again. The other bloc asks for a number before the repair."""
NUMBERS = "SELECT number, state->'recipients'->0->>'nomination_id' FROM decisions WHERE number <> ''"


def fail_over(service: ServiceUnderFaults, site: Doors, crowd: Crowd, lost_bloc: int, other_bloc: int) -> None:
    """Lose a bloc's work, let people go on, and repair once the clerk has been refused a number."""
    service.copy_database()
    site.note({"failover": "copied"})
    crowd.play(lost_bloc)
    with psycopg.connect(service.database_url) as connection:
        numbers = dict(connection.execute(NUMBERS).fetchall())
    service.put_database_back()
    site.note({"failover": "put_back", "numbers": numbers})
    site.forget_tokens()
    with ThreadPoolExecutor() as crews:
        again = crews.submit(crowd.play, lost_bloc)
        other = crews.submit(crowd.play, other_bloc)
        while not (site.has_been_refused_a_number.wait(1) or other.done()):
            service.keep_up()
        print(service.accept_loss(), flush=True)
        again.result(), other.result()
