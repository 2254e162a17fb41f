from flask import Flask, Response, abort, request
from mgr_module import MgrModule
from mgrp import mount

from .application import app


@app.get("/whoami")
def whoami():
    return {"caller": request.remote_user, "key_kind": request.environ["mgrp.key_kind"]}


@app.get("/store/<key>")
def get_value(key):
    if (value := request.environ["mgrp.module"].get_store(key)) is None:
        abort(404, f"there is no key {key}")
    return Response(value, mimetype="text/plain")


@app.put("/store/<key>")
def put_value(key):
    request.environ["mgrp.module"].set_store(key, request.get_data(as_text=True))
    return "", 204


class Module(MgrModule):
    @mount("/app", max_body_bytes=16 << 20)
    def application(self) -> Flask:
        """A small Flask service."""
        return app
