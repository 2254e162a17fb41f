using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;

public static class Application
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddOpenApi();
        builder.Services.AddValidation();
        builder.Services.AddProblemDetails(options =>
            options.CustomizeProblemDetails = context => context.ProblemDetails.Extensions.Remove("traceId"));

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapOpenApi("/openapi.json");
        app.MapGet("/ping", () => new Ping(true));
        MapItems(app);
        MapBodies(app);
        MapResponses(app);
        return app;
    }

    private static void MapItems(WebApplication app)
    {
        app.MapGet("/items", (HttpContext context, LinkGenerator links, string[] tag, [Range(1, 100)] int limit = 10) =>
        {
            context.Response.Headers.Link = $"<{links.GetUriByName(context, "ListItems", new { limit, page = 2 })}>; rel=\"next\"";
            return new Page(limit, tag);
        }).WithName("ListItems");
        app.MapGet("/items/{id:int}", Results<Ok<Item>, NotFound> (int id) =>
            id > 100 ? TypedResults.NotFound() : TypedResults.Ok(new Item(id, $"item {id}", 1))).WithName("GetItem");
        app.MapPost("/items", (NewItem item) => TypedResults.CreatedAtRoute(new Item(7, item.Name, item.Gib), "GetItem", new { id = 7 }));
        app.MapPut("/items/{id:int}", (int id, NewItem item) => new Item(id, item.Name, item.Gib));
        app.MapPatch("/items/{id:int}", (int id, NewItem item) => new Item(id, item.Name, item.Gib));
        app.MapDelete("/items/{id:int}", (int id) => TypedResults.NoContent());
    }

    private static void MapBodies(WebApplication app)
    {
        app.MapPost("/form", async ([FromForm] string note, IFormFile file, CancellationToken ct) =>
        {
            await using var content = file.OpenReadStream();
            var digest = await DigestAsync(content, ct);
            return new Attachment(note, file.FileName, digest.Length, digest.Sha256);
        });
        app.MapPost("/fields", (IFormCollection form) => form.ToDictionary(field => field.Key, field => field.Value.ToArray()));
        app.MapPut("/upload", (Stream body, CancellationToken ct) => DigestAsync(body, ct));
    }

    private static void MapResponses(WebApplication app)
    {
        app.MapGet("/echo/{*rest}", (string? rest, HttpRequest request) =>
            new Echo(rest, request.Query.ToDictionary(pair => pair.Key, pair => pair.Value.ToArray())));
        app.MapGet("/redirect", () => Results.Redirect("/items/1"));
        app.MapGet("/redirect-relative", () => Results.Redirect("items/2"));
        app.MapGet("/redirect-url", () => Results.RedirectToRoute("GetItem", new { id = 3 }));
        app.MapGet("/stream", async (int parts, HttpResponse response, CancellationToken ct) =>
        {
            response.ContentType = "text/plain";
            for (var part = 1; part <= parts; part++)
            {
                await response.WriteAsync($"part {part}\n", ct);
                await response.Body.FlushAsync(ct);
            }
        });
        app.MapGet("/events", () => TypedResults.ServerSentEvents(AsyncEnumerable.Range(1, 3).Select(number => $"event {number}")));
        app.MapGet("/large", (int bytes) => Results.Bytes(Enumerable.Repeat((byte)'x', bytes).ToArray()));
        app.MapGet("/fail", string () => throw new InvalidOperationException("the handler has failed"));
        app.MapGet("/fail-late", async (HttpResponse response) =>
        {
            response.ContentType = "text/plain";
            await response.WriteAsync("part 1\n");
            await response.Body.FlushAsync();
            throw new InvalidOperationException("the handler has failed late");
        });
        app.MapGet("/cached", () => Results.Bytes("cached"u8.ToArray(), "text/plain", entityTag: new EntityTagHeaderValue("\"v1\"")));
        app.MapGet("/headers", ([FromHeader(Name = "X-Module-Note")] string? note, HttpResponse response) =>
        {
            response.Headers["X-Module-Note"] = note;
            response.Cookies.Append("session", "1");
            return new { note };
        });
    }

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

public sealed record Ping(bool Ok);

public sealed record Page(int Limit, string[] Tags);

public sealed record Item(int Id, string Name, int Gib);

public sealed record NewItem([Required, StringLength(20, MinimumLength = 1)] string Name, [Range(1, 100)] int Gib);

public sealed record Attachment(string Note, string Filename, long Length, string Sha256);

public sealed record Digest(long Length, string Sha256);

public sealed record Echo(string? Rest, Dictionary<string, string?[]> Query);
