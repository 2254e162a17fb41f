"""A small FastAPI service. Its plain functions run in FastAPI's thread pool."""

import hashlib
from collections.abc import AsyncIterator, Iterator
from typing import Annotated

from fastapi import FastAPI, Form, Header, HTTPException, Query, Request, Response, UploadFile
from fastapi.responses import RedirectResponse, StreamingResponse
from fastapi.sse import EventSourceResponse, ServerSentEvent
from pydantic import BaseModel, Field

app = FastAPI(title="Items")


class NewItem(BaseModel):
    name: str = Field(min_length=1, max_length=20)
    gib: int = Field(ge=1, le=100)


class Item(NewItem):
    id: int


class Page(BaseModel):
    limit: int
    tag: list[str]


@app.get("/ping")
async def ping() -> dict[str, bool]:
    return {"ok": True}


@app.get("/items")
def list_items(request: Request, response: Response, limit: Annotated[int, Query(ge=1, le=100)] = 10,
               tag: Annotated[list[str], Query()] = []) -> Page:
    following = request.url_for("list_items").include_query_params(limit=limit, page=2)
    response.headers["Link"] = f'<{following}>; rel="next"'
    return Page(limit=limit, tag=tag)


@app.get("/items/{id}")
def get_item(id: int) -> Item:
    if id > 100:
        raise HTTPException(404, f"there is no item {id}")
    return Item(id=id, name=f"item {id}", gib=1)


@app.post("/items", status_code=201)
def create_item(item: NewItem, request: Request, response: Response) -> Item:
    response.headers["Location"] = str(request.url_for("get_item", id=7))
    return Item(id=7, **item.model_dump())


@app.put("/items/{id}")
def replace_item(id: int, item: NewItem) -> Item:
    return Item(id=id, **item.model_dump())


@app.patch("/items/{id}")
def change_item(id: int, changes: dict[str, str | int]) -> dict[str, str | int]:
    return {**changes, "id": id}


@app.delete("/items/{id}", status_code=204)
def delete_item(id: int) -> None:
    pass


@app.post("/form")
def read_form(note: Annotated[str, Form()], file: UploadFile) -> dict[str, str | int | None]:
    return {"note": note, "filename": file.filename, "length": file.size, "sha256": hashlib.file_digest(file.file, "sha256").hexdigest()}


@app.post("/fields")
async def read_fields(request: Request) -> dict[str, list[str]]:
    async with request.form() as form:
        return {name: form.getlist(name) for name in form}


@app.put("/upload")
async def upload(request: Request) -> dict[str, str | int]:
    length, digest = 0, hashlib.sha256()
    async for chunk in request.stream():
        length += len(chunk)
        digest.update(chunk)
    return {"length": length, "sha256": digest.hexdigest()}


@app.get("/echo/{rest:path}")
async def echo(rest: str, request: Request) -> dict[str, str | list[tuple[str, str]]]:
    return {"rest": rest, "query": request.query_params.multi_items()}


@app.get("/redirect")
async def redirect() -> RedirectResponse:
    return RedirectResponse("/items/1", 302)


@app.get("/redirect-relative")
async def redirect_relative() -> RedirectResponse:
    return RedirectResponse("items/2", 302)


@app.get("/redirect-url")
async def redirect_url(request: Request) -> RedirectResponse:
    return RedirectResponse(request.url_for("get_item", id=3), 302)


@app.get("/stream")
def stream(parts: int = 3) -> StreamingResponse:
    return StreamingResponse((f"part {number}\n" for number in range(parts)), media_type="text/plain")


@app.get("/events", response_class=EventSourceResponse)
async def events() -> AsyncIterator[ServerSentEvent]:
    for number in range(3):
        yield ServerSentEvent(data={"number": number}, event="tick", id=str(number))


@app.get("/large")
async def large(bytes: int) -> Response:
    return Response(b"x" * bytes, media_type="application/octet-stream")


@app.get("/fail")
def fail() -> None:
    raise RuntimeError("the handler has failed")


@app.get("/fail-late")
def fail_late() -> StreamingResponse:
    def parts() -> Iterator[str]:
        yield "part 0\n"
        raise RuntimeError("the body has failed")

    return StreamingResponse(parts(), media_type="text/plain")


@app.get("/cached")
async def cached(if_none_match: Annotated[str | None, Header()] = None) -> Response:
    if if_none_match == '"v1"':
        return Response(status_code=304, headers={"ETag": '"v1"'})
    return Response("cached", media_type="text/plain", headers={"ETag": '"v1"'})


@app.get("/headers")
async def headers(response: Response, x_module_note: Annotated[str, Header()] = "") -> dict[str, str]:
    response.headers["X-Module-Note"] = x_module_note
    response.set_cookie("session", "1")
    return {"note": x_module_note}
