"""What a release can change. Each function takes a site, the new version and `draw`, and returns another site."""


def update(site, version, draw):
    for role in draw.choice([["web"], ["api"], ["web", "api"]]):
        site = site.updated(role, version)
    return site


def rename(site, version, draw):
    role = draw.choice(["web", "api"])
    return site.updated(role, version, name=f"{role}-{version}")


def add_or_remove(site, version, _):
    return site._replace(extra=None) if site.extra else site.updated("extra", version)


def add_or_remove_store(site, version, _):
    return site._replace(store=None) if site.store else site.updated("store", version)


def update_store(site, version, _):
    return site.updated("store", version)


def rename_store(site, version, _):
    return site.updated("store", version, name=f"store-{version}")


def change_host(site, version, _):
    return site._replace(alias=version)


def change_path(site, version, _):
    return site.updated("api", version)._replace(strips_path=not site.strips_path)


def change_secrets(site, version, _):
    return site.updated("api", version)._replace(route_secrets=version)


def change_job(site, version, _):
    return site._replace(job=version)


CHANGES = (update, rename, add_or_remove, add_or_remove_store, update_store, rename_store, change_host, change_path,
           change_secrets, change_job)


def mix(site, version, draw):
    for change in draw.sample(CHANGES, k=draw.randint(1, 3)):
        site = change(site, version, draw)
    return site.updated("web", version)
