using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;

public static class Application
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddControllers();
        builder.Services.AddOpenApi();
        builder.Services.AddProblemDetails(options =>
            options.CustomizeProblemDetails = context => context.ProblemDetails.Extensions.Remove("traceId"));

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapOpenApi("/openapi.json");
        app.MapControllers();
        return app;
    }
}

[ApiController]
[Route("items")]
public sealed class ItemsController : ControllerBase
{
    [HttpGet]
    public Page List([FromQuery] string[] tag, [Range(1, 100)] int limit = 10)
    {
        Response.Headers.Link = $"<{Url.ActionLink(nameof(List), values: new { limit, page = 2 })}>; rel=\"next\"";
        return new Page(limit, tag);
    }

    [HttpGet("{id:int}", Name = "GetItem")]
    [ProducesResponseType(StatusCodes.Status200OK)]
    [ProducesResponseType(StatusCodes.Status404NotFound)]
    public ActionResult<Item> Get(int id) => id > 100 ? NotFound() : new Item(id, $"item {id}", 1);

    [HttpPost]
    [ProducesResponseType(StatusCodes.Status201Created)]
    public ActionResult<Item> Create(NewItem item) => CreatedAtAction(nameof(Get), new { id = 7 }, new Item(7, item.Name, item.Gib));

    [HttpPut("{id:int}")]
    [HttpPatch("{id:int}")]
    public Item Change(int id, NewItem item) => new(id, item.Name, item.Gib);

    [HttpDelete("{id:int}")]
    [ProducesResponseType(StatusCodes.Status204NoContent)]
    public IActionResult Delete(int id) => NoContent();
}

[ApiController]
public sealed class BodiesController : ControllerBase
{
    [HttpPost("form")]
    public async Task<Attachment> Form([FromForm] string note, IFormFile file, CancellationToken ct)
    {
        await using var content = file.OpenReadStream();
        var digest = await DigestAsync(content, ct);
        return new Attachment(note, file.FileName, digest.Length, digest.Sha256);
    }

    [HttpPost("fields")]
    [Consumes("application/x-www-form-urlencoded")]
    public Dictionary<string, string?[]> Fields(IFormCollection form) =>
        form.ToDictionary(field => field.Key, field => field.Value.ToArray());

    [HttpPut("upload")]
    public Task<Digest> Upload() => DigestAsync(Request.Body, HttpContext.RequestAborted);

    private static async Task<Digest> DigestAsync(Stream content, CancellationToken ct)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (buffer, length) = (new byte[65536], 0L);
        for (int read; (read = await content.ReadAsync(buffer, ct)) > 0; length += read)
        {
            hash.AppendData(buffer, 0, read);
        }

        return new Digest(length, Convert.ToHexStringLower(hash.GetCurrentHash()));
    }
}

[ApiController]
public sealed class ResponsesController : ControllerBase
{
    [HttpGet("ping")]
    public Ping Ping() => new(true);

    [HttpGet("echo/{*rest}")]
    public Echo Echo(string? rest) => new(rest, Request.Query.ToDictionary(pair => pair.Key, pair => pair.Value.ToArray()));

    [HttpGet("redirect")]
    public IActionResult ToPath() => Redirect("/items/1");

    [HttpGet("redirect-relative")]
    public IActionResult ToRelativePath() => Redirect("items/2");

    [HttpGet("redirect-url")]
    public IActionResult ToUrl() => Redirect(Url.Link("GetItem", new { id = 3 })!);

    [HttpGet("stream")]
    public async Task Lines(int parts, CancellationToken ct)
    {
        Response.ContentType = "text/plain";
        for (var part = 1; part <= parts; part++)
        {
            await Response.WriteAsync($"part {part}\n", ct);
            await Response.Body.FlushAsync(ct);
        }
    }

    [HttpGet("events")]
    public IResult Events() => TypedResults.ServerSentEvents(AsyncEnumerable.Range(1, 3).Select(number => $"event {number}"));

    [HttpGet("large")]
    public IActionResult Large(int bytes) => File(Enumerable.Repeat((byte)'x', bytes).ToArray(), "application/octet-stream");

    [HttpGet("fail")]
    public string Fail() => throw new InvalidOperationException("the handler has failed");

    [HttpGet("fail-late")]
    public async Task FailLate(CancellationToken ct)
    {
        await Lines(1, ct);
        throw new InvalidOperationException("the handler has failed late");
    }

    [HttpGet("cached")]
    public IActionResult Cached() => File("cached"u8.ToArray(), "text/plain", lastModified: null, new EntityTagHeaderValue("\"v1\""));

    [HttpGet("headers")]
    public object Headers([FromHeader(Name = "X-Module-Note")] string? note)
    {
        Response.Headers["X-Module-Note"] = note;
        Response.Cookies.Append("session", "1");
        return new { note };
    }
}

public sealed record Ping(bool Ok);

public sealed record Page(int Limit, string[] Tags);

public sealed record Item(int Id, string Name, int Gib);

public sealed record NewItem([Required, StringLength(20, MinimumLength = 1)] string Name, [Range(1, 100)] int Gib);

public sealed record Attachment(string Note, string Filename, long Length, string Sha256);

public sealed record Digest(long Length, string Sha256);

public sealed record Echo(string? Rest, Dictionary<string, string?[]> Query);
