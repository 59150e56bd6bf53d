"""Judges the log that migrations write. A line has an event, the mark of the run, its service and its version."""
from violations import Violation


def running_migrations(lines):
    running = {}
    for event, mark, service, version in lines:
        if event == "interrupted":
            raise Violation("Whole migrations", f"that of {service} {version} has got a stop signal")
        if event == "ended":
            del running[mark]
        elif service in running.values():
            raise Violation("Whole migrations", f"that of {service} {version} began before the previous one ended")
        else:
            running[mark] = service
    return running
