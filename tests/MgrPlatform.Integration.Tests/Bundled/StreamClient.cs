using System.IO.Pipelines;
using System.Net;
using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using System.Text;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>Calls the routes of one of the modules <c>streams_*</c> through rest.</summary>
/// <param name="folder">The module's option of that name.</param>
internal sealed class StreamClient(HttpClient http, string module, string folder)
{
    private const int BlockBytes = 256 << 10;
    private const int Blocks = 12;

    private static readonly byte[] Content =
        [.. Enumerable.Range(0, Blocks).SelectMany(static number => Encoding.ASCII.GetBytes($"{number}".PadRight(BlockBytes, '\0')))];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public string Module => module;

    public Task WhenReadyAsync() => Eventually.SeeAsync<string?>(
        async () => (await Record.ExceptionAsync(() => http.GetStringAsync(Url("hello"), Token)))?.Message,
        static error => error is null, $"{module} responds", Token);

    public async Task CheckTransfersAsync()
    {
        using var small = new ByteArrayContent([0xff, 0]);
        using var echo = await http.PostAsync(Url("echo"), small, Token);
        Assert.Equal([0xff, 0], await echo.Content.ReadAsByteArrayAsync(Token));

        using var large = new ByteArrayContent(Content);
        using var upload = await http.PutAsync(Url($"uploads/{Guid.NewGuid()}"), large, Token);
        Assert.Equal((module, Checksum(Content)), (module, await upload.Content.ReadAsStringAsync(Token)));
        Assert.Equal((module, Checksum(Content)), (module, Checksum(await http.GetByteArrayAsync(Url($"generated/{Blocks}"), Token))));

        using var resume = new HttpRequestMessage(HttpMethod.Get, Url("events")) { Headers = { { "Last-Event-ID", "6" } } };
        using var events = await http.SendAsync(resume, HttpCompletionOption.ResponseHeadersRead, Token);
        var first = SseParser.Create(await events.Content.ReadAsStreamAsync(Token)).EnumerateAsync(Token).Take(2);
        Assert.Equal(["tick 7", "tick 8"], await first.Select(static item => item.Data).ToListAsync(Token));
    }

    public async Task CheckFileAsync()
    {
        const int Offset = BlockBytes - 1;
        await File.WriteAllBytesAsync(Path.Combine(folder, module), Content, Token);
        using var whole = await http.GetAsync(Url($"files/{module}"), Token);
        Assert.Equal((module, Checksum(Content)), (module, Checksum(await whole.Content.ReadAsByteArrayAsync(Token))));

        using var resume = new HttpRequestMessage(HttpMethod.Get, Url($"files/{module}"));
        (resume.Headers.Range, resume.Headers.IfRange) = (new(Offset, null), new(whole.Headers.ETag!));
        using var rest = await http.SendAsync(resume, Token);
        Assert.Equal(
            (module, HttpStatusCode.PartialContent, Checksum(Content[Offset..])),
            (module, rest.StatusCode, Checksum(await rest.Content.ReadAsByteArrayAsync(Token))));
    }

    /// <summary>Begins a download, an event stream and an upload.</summary>
    /// <returns>Asserts that all three end with an error, and that the module does not take the upload for complete.</returns>
    public async Task<Func<Task>> OpenStreamsAsync()
    {
        var (name, source) = ($"{Guid.NewGuid()}", new Pipe(new PipeOptions(pauseWriterThreshold: 0)));
        await source.Writer.WriteAsync(Content, Token);
        var uploading = UploadAsync(name, source.Reader.AsStream());
        Stream[] bodies = [await http.GetStreamAsync(Url("generated/1000000"), Token), await http.GetStreamAsync(Url("events"), Token)];
        await Task.WhenAll(bodies.Select(static body => body.ReadExactlyAsync(new byte[1], Token).AsTask()));
        await Eventually.SeeAsync(() => File.Exists(Path.Combine(folder, $"{name}.begun")), static has => has, "the upload begins", Token);
        return async () =>
        {
            foreach (var body in bodies)
            {
                await Assert.ThrowsAnyAsync<IOException>(() => body.CopyToAsync(Stream.Null, Token).WaitAsync(Eventually.Limit, Token));
                await body.DisposeAsync();
            }

            await source.Writer.CompleteAsync();
            await Assert.ThrowsAsync<HttpRequestException>(() => uploading);
            Assert.Equal([$"{name}.begun"], Directory.GetFiles(folder, $"{name}.*").Select(Path.GetFileName));
            Assert.Equal("x", await File.ReadAllTextAsync(Path.Combine(folder, $"{name}.begun"), Token));
        };
    }

    private static string Checksum(byte[] data) => Convert.ToHexStringLower(SHA256.HashData(data));

    private Uri Url(string path) => new($"api/v2/module/{module}/routes/{path}", UriKind.Relative);

    private async Task UploadAsync(string name, Stream source)
    {
        using var content = new StreamContent(source);
        using var response = await http.PutAsync(Url($"uploads/{name}"), content, Token);
        response.EnsureSuccessStatusCode();
    }
}
