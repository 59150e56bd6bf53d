"""Full nodes and priorities. The nodes stay full during the actions between `fill-nodes` and `empty-nodes`."""
from data.actions import action


def are_full(run, _):
    return run.load.is_running


@action(lambda run, _: not run.load.is_running, weight=2)
def fill_nodes(run, _project, draw):
    run.load.fill(draw)


@action(are_full, weight=2)
def change_priorities(run, project, draw):
    with run.load.restarting_nothing():
        project.priority = draw.choice([0, 10, 20])
        run.load.priorities.change(project.name, project.priority)
        run.shoal("up", "-y", "-d", project.compose_file())
        run.load.draw_priorities(draw)
        run.settle()


@action(are_full, lambda run, _: not run.stays_full, weight=4)
def empty_nodes(run, _project, _draw):
    run.load.remove()
