from typing import Annotated

from fastapi import Depends, FastAPI, HTTPException, Request
from fastapi.responses import PlainTextResponse
from mgr_module import MgrModule
from mgrp import mount
from starlette.authentication import requires

from .application import app


async def read_text(request: Request) -> str:
    return (await request.body()).decode()


@app.get("/whoami", include_in_schema=False)
@requires("authenticated")
async def whoami(request: Request) -> dict[str, str]:
    return {"caller": request.user.identity, "key_kind": request.user.key_kind}


@app.get("/store/{key}", response_class=PlainTextResponse, include_in_schema=False)
def get_value(key: str, request: Request) -> str:
    if (value := request["mgrp.module"].get_store(key)) is None:
        raise HTTPException(404, f"there is no key {key}")
    return value


@app.put("/store/{key}", status_code=204, include_in_schema=False)
def put_value(key: str, value: Annotated[str, Depends(read_text)], request: Request) -> None:
    request["mgrp.module"].set_store(key, value)


class Module(MgrModule):
    @mount("/app", max_body_bytes=16 << 20, openapi="/openapi.json")
    def application(self) -> FastAPI:
        """A small FastAPI service."""
        return app
