"""A small Flask service."""

import hashlib

from flask import Flask, Response, abort, make_response, redirect, request, url_for

app = Flask(__name__)


def read_item():
    item = request.get_json()
    if not isinstance(item, dict) or not isinstance(item.get("name"), str) or not 1 <= len(item["name"]) <= 20:
        abort(422, "name must have 1 to 20 characters")
    if type(item.get("gib")) is not int or not 1 <= item["gib"] <= 100:
        abort(422, "gib must be from 1 to 100")
    return {"name": item["name"], "gib": item["gib"]}


def measure(file):
    length, digest = 0, hashlib.sha256()
    while chunk := file.read(1 << 16):
        length += len(chunk)
        digest.update(chunk)
    return {"length": length, "sha256": digest.hexdigest()}


@app.get("/ping")
def ping():
    return {"ok": True}


@app.get("/items")
def list_items():
    limit = request.args.get("limit", type=int) if "limit" in request.args else 10
    if limit is None or not 1 <= limit <= 100:
        abort(400, "limit must be from 1 to 100")
    return {"limit": limit, "tag": request.args.getlist("tag")}, {"Link": f'<{url_for("list_items", limit=limit, page=2)}>; rel="next"'}


@app.get("/items/<int:id>")
def get_item(id):
    if id > 100:
        abort(404, f"there is no item {id}")
    return {"id": id, "name": f"item {id}", "gib": 1}


@app.post("/items")
def create_item():
    return {"id": 7, **read_item()}, 201, {"Location": url_for("get_item", id=7)}


@app.put("/items/<int:id>")
def replace_item(id):
    return {"id": id, **read_item()}


@app.patch("/items/<int:id>")
def change_item(id):
    return {**request.get_json(), "id": id}


@app.delete("/items/<int:id>")
def delete_item(id):
    return "", 204


@app.post("/form")
def read_form():
    file = request.files["file"]
    return {"note": request.form["note"], "filename": file.filename, **measure(file)}


@app.post("/fields")
def read_fields():
    return request.form.to_dict(flat=False)


@app.put("/upload")
def upload():
    return measure(request.stream)


@app.get("/echo/<path:rest>")
def echo(rest):
    return {"rest": rest, "query": list(request.args.items(multi=True))}


@app.get("/redirect")
def redirect_path():
    return redirect("/items/1")


@app.get("/redirect-relative")
def redirect_relative():
    return redirect("items/2")


@app.get("/redirect-url")
def redirect_url():
    # The page that `redirect` writes would repeat the URL, with the server's port.
    return "", 302, {"Location": url_for("get_item", id=3, _external=True)}


@app.get("/stream")
def stream():
    return Response((f"part {number}\n" for number in range(request.args.get("parts", 3, int))), mimetype="text/plain")


@app.get("/events")
def events():
    return Response((f'event: tick\nid: {number}\ndata: {{"number": {number}}}\n\n' for number in range(3)), mimetype="text/event-stream")


@app.get("/large")
def large():
    return Response(b"x" * request.args.get("bytes", 0, int), mimetype="application/octet-stream")


@app.get("/fail")
def fail():
    raise RuntimeError("the handler has failed")


@app.get("/fail-late")
def fail_late():
    def parts():
        yield "part 0\n"
        raise RuntimeError("the body has failed")

    return Response(parts(), mimetype="text/plain")


@app.get("/cached")
def cached():
    response = Response("cached", mimetype="text/plain")
    response.set_etag("v1")
    return response.make_conditional(request)


@app.get("/headers")
def headers():
    note = request.headers.get("X-Module-Note", "")
    response = make_response({"note": note}, {"X-Module-Note": note})
    response.set_cookie("session", "1")
    return response
