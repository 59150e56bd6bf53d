"""Clients that call every member while something happens."""
import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor


@contextlib.contextmanager
def visitors(members, ask, every):
    """Repeats `ask(member)` until the block ends. Yields a future of the list of answers for each member's name."""
    done = threading.Event()

    def visit(member):
        answers = []
        while not done.wait(every):
            answers.append(ask(member))
        return answers

    with ThreadPoolExecutor(len(members)) as pool:
        try:
            yield {member.name: pool.submit(visit, member) for member in members}
        finally:
            done.set()
