"""From method and path to what is done."""
import re

from . import claims, evictions, lists, pods, reviews
from .codec import to_bytes
from .status import SUCCESS, Refusal, conflict, not_found
from .store import CUSTOM_KINDS, KINDS, in_group, with_type
from .watches import Watch

PATH = re.compile(r"^/(?:api/v1|apis/(?P<group>[^/]+)/(?P<version>[^/]+))"
                  r"(?:/namespaces/(?P<namespace>[^/]+))?"
                  r"/(?P<resource>[^/]+)(?:/(?P<name>[^/]+)(?:/(?P<sub>[^/]+))?)?$")
VERBS = {"POST": "create", "PATCH": "patch", "PUT": "update", "DELETE": "delete"}


class Target:
    """What a path names."""

    def __init__(self, path):
        match = PATH.match(path)
        if not match or match["resource"] not in KINDS:
            raise Refusal(404)
        kind = KINDS[in_group(match["resource"], match["group"])]
        if (match["group"] or "", match["version"] or "v1") != (kind.group, kind.version):
            raise Refusal(404)
        if match["namespace"] and not kind.namespaced:
            raise Refusal(404)
        self.kind, self.resource = kind, kind.resource
        self.namespace, self.name, self.sub = match["namespace"] or "", match["name"], match["sub"] or ""
        self.key = (self.namespace, self.name)

    def verb(self, request):
        if request.method != "GET":
            return VERBS.get(request.method, request.method.lower())
        return "get" if self.name else ("watch" if request.watch else "list")

    @property
    def full_resource(self):
        return f"{self.resource}/{self.sub}" if self.sub else self.resource.partition(".")[0]


def refuse_rights(user, verb, target):
    group = target.kind.group
    resource = f"{target.resource}.{group}" if group else target.resource
    named = f' "{target.name}"' if target.name else ""
    where = f'in the namespace "{target.namespace}"' if target.namespace else "at the cluster scope"
    details = {"kind": target.resource, **({"name": target.name} if target.name else {}),
               **({"group": group} if group else {})}
    return Refusal(403, f'{resource}{named} is forbidden: User "{user}" cannot {verb} resource '
                        f'"{target.full_resource}" in API group "{group}" {where}', details=details)


def collection(api, request, target, plan, wire):
    if request.watch:
        Watch(api, request, target.resource, target.namespace, plan).stream(wire)
        return None
    stale = plan["stale"].rv if "stale" in plan else None
    if "lagging" in plan and request.query.get("resourceVersion") == "0":
        stale = plan["lagging"].rv
    if "expired_continue" in plan:
        raise lists.expired(lists.TOKEN_TOO_OLD)
    return 200, lists.answer(api.store, target.resource, target.namespace, request.query, stale)


def single(api, request, target, plan, wire):
    record = api.store.record(target.resource, target.key)
    if record is None:
        raise not_found(target.resource, target.name)
    return 200, [with_type(target.resource, record.body)]


def binding(api, request, target, plan, wire):
    with api.store.changed:
        pods.bind(api.store, target.key, request.value)
        request.committed = True
        api.kubelet.on_bound(target.key)
    return 201, [to_bytes(SUCCESS)]


def eviction(api, request, target, plan, wire):
    evictions.evict(api, target.key, request)
    return 201, [to_bytes(SUCCESS)]


def pod_status(api, request, target, plan, wire):
    pod = pods.patch_status(api.store, target.key, request.headers.get("content-type", ""), request.value)
    request.committed = True
    return 200, [with_type("pods", to_bytes(pod))]


def pod_spec(api, request, target, plan, wire):
    pod = pods.patch_spec(api.store, target.key, request.headers.get("content-type", ""), request.value)
    request.committed = True
    return 200, [with_type("pods", to_bytes(pod))]


def claim_status(api, request, target, plan, wire):
    claim = claims.patch_status(api.store, target.key, request.headers.get("content-type", ""), request.value,
                                lambda: api.may("patch", "resourceclaims/binding"))
    request.committed = True
    return 200, [with_type("resourceclaims", to_bytes(claim))]


def custom_status(api, request, target, plan, wire):
    with api.store.changed:
        value = pods.patched(api.store, target.resource, target.key, request.headers.get("content-type", ""), request.value)
        value = api.store.put(target.resource, value)
    request.committed = True
    return 200, [to_bytes(value)]


def server_side_apply(api, request, target, plan, wire):
    """For an object with one manager, and an atomic status."""
    if request.headers.get("content-type") != "application/apply-patch+yaml" or "fieldManager" not in request.query:
        raise Refusal(415)
    with api.store.changed:
        old = api.store.get(target.resource, target.key)
        if old is None:
            api.authorize(request.user, "create", target)
            value = api.create(request.value)
        else:
            value = api.store.put(target.resource, {**request.value, "metadata": old["metadata"] | request.value["metadata"]})
    request.committed = True
    return 200 if old else 201, [with_type(target.resource, to_bytes(value))]


def delete(api, request, target, plan, wire):
    if api.store.remove(target.resource, target.key) is None:
        raise not_found(target.resource, target.name)
    request.committed = True
    return 200, [to_bytes(SUCCESS)]


def node_patch(api, request, target, plan, wire):
    with api.store.changed:
        node = pods.patched(api.store, "nodes", target.key, request.headers.get("content-type", ""), request.value)
        node = api.store.put("nodes", pods.merged(node, request.value, False))
    request.committed = True
    return 200, [with_type("nodes", to_bytes(node))]


def new_event(api, request, target, plan, wire):
    event = pods.create_event(api.store, target.namespace, request.value)
    request.committed = True
    return 201, [with_type("events", to_bytes(event))]


def create(api, request, target, plan, wire):
    meta = {**request.value["metadata"], "namespace": target.namespace}
    with api.store.changed:
        if api.get(target.resource, meta["name"], target.namespace):
            raise Refusal(409, reason="AlreadyExists")
        value = api.create({**request.value, "metadata": meta})
    request.committed = True
    return 201, [to_bytes(value)]


def update(api, request, target, plan, wire):
    with api.store.changed:
        old = api.store.record(target.resource, target.key)
        if old is None and target.resource == "leases" and "uid" not in request.value["metadata"]:
            # An update creates a Lease, unless it names one that was deleted.
            api.authorize(request.user, "create", target)
            return create(api, request, target, plan, wire)
        if old is None:
            raise not_found(target.resource, target.name)
        if request.value["metadata"].get("resourceVersion") != str(old.rv):
            raise conflict(target.resource, target.name, "the object has been modified")
        value = api.store.put(target.resource, request.value)
    request.committed = True
    return 200, [with_type(target.resource, to_bytes(value))]


# (method, resource or "" for any, names an object, subresource)
ROUTES = {("GET", "", False, ""): collection, ("GET", "", True, ""): single,
          ("POST", "pods", True, "binding"): binding, ("PATCH", "pods", True, "status"): pod_status,
          ("POST", "pods", True, "eviction"): eviction, ("PATCH", "pods", True, ""): pod_spec,
          ("PATCH", "nodes", True, ""): node_patch,
          ("PATCH", "resourceclaims", True, "status"): claim_status,
          **{("PATCH", plural, True, "status"): custom_status for plural in CUSTOM_KINDS},
          ("PATCH", "gpuquotas", True, ""): server_side_apply, ("DELETE", "gpuquotas", True, ""): delete,
          ("POST", "leases", False, ""): create, ("PUT", "leases", True, ""): update,
          ("POST", "endpointslices", False, ""): create, ("PUT", "endpointslices", True, ""): update,
          ("POST", "events", False, ""): new_event}


def find(method, target):
    named = target.name is not None
    route = (ROUTES.get((method, target.resource, named, target.sub)) or
             ROUTES.get((method, "", named, target.sub)))
    if route is None:
        raise Refusal(404)
    return route


def review(api, request, user):
    resource = reviews.RESOURCES[request.path]
    if not api.may("create", resource):
        raise Refusal(403, f'User "{user}" cannot create resource "{resource}"')
    return api.people.review(resource, request.value)


def dispatch(api, request, plan, wire):
    """Does what the request asks for: (status, pieces), or None when the reply was sent already."""
    user = api.authenticate(request)
    if request.path in reviews.RESOURCES:
        return review(api, request, user)
    target = Target(request.path)
    api.authorize(user, target.verb(request), target)
    return find(request.method, target)(api, request, target, plan, wire)
