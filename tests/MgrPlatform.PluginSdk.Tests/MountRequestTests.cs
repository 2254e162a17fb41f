using System.Security.Claims;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Mvc;
using static MgrPlatform.PluginSdk.Tests.MountCalls;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class MountRequestTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_application_sees_the_URL_of_the_client_with_its_path_decoded_as_in_Kestrel()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();

        Assert.Equal(
            "a%2Fb c/é%41|x y|https://mgr:8003/routes/app/echo/a%2Fb c/é%41?q=x%20y",
            await host.TextAsync("/echo/a%2Fb%20c/%C3%A9%2541?q=x%20y"));
        Assert.Equal(400, (await host.GetAsync("/echo/a%00?q=")).Status);
        Assert.Equal(404, (await host.GetAsync("/missing")).Status);
    }

    [Theory]
    [InlineData("/admin", "ada", "full", 200, "ada full")]
    [InlineData("/admin", "ada", "module_admin", 200, "ada module_admin")]
    [InlineData("/admin", "ada", "read_only", 403, "")]
    [InlineData("/admin", "ada", "", 403, "")]
    [InlineData("/user", "bob", "module", 200, "bob module")]
    [InlineData("/admin", "", "full", 200, " full")]
    [InlineData("/user", "", "", 403, "")]
    [InlineData("/forbid", "ada", "full", 403, "")]
    public async Task The_key_is_the_user_for_authorization(string path, string caller, string kind, int status, string text)
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();

        var reply = await host.SendAsync(Request(path, caller: caller, keyKind: kind));

        Assert.Equal((status, text), (reply.Status, await reply.ReadAsync()));
    }

    [Theory]
    [InlineData("/bytes?length=1000", false, 1000)]
    [InlineData("/bytes?length=3000000", true, 3000000)]
    [InlineData("/synchronous", true, 3000000)]
    [InlineData("/unflushed", false, 5)]
    public async Task A_short_body_is_sent_whole_and_a_long_one_as_a_stream(string target, bool isStream, int length)
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();

        var reply = await host.GetAsync(target);

        Assert.Equal((isStream, length), (reply.Body.Pipe is not null, (await reply.ReadAsync()).Length));
    }

    [Fact]
    public async Task JSON_is_sent_whole_although_the_framework_flushes_it()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var isWhole = false;

        // A response whose thread is delayed becomes a stream, which is also correct.
        for (var attempt = 0; attempt < 100 && !isWhole; attempt++)
        {
            var reply = await host.GetAsync("/json");
            Assert.Equal("""{"ok":true}""", await reply.ReadAsync());
            isWhole = reply.Body.Pipe is null;
        }

        Assert.True(isWhole);
    }

    [Fact]
    public async Task A_range_of_a_file_is_sent()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var text = string.Concat(Enumerable.Range(0, 200000));
        await File.WriteAllTextAsync(Path.Combine(host.Module.Host.Identity.DataDirectory, "file"), text, Token);
        var request = Request("/file");
        request["headers"]!["range"] = "bytes=5-700004";

        var reply = await host.SendAsync(request);

        Assert.Equal((206, text[5..700005]), (reply.Status, await reply.ReadAsync()));
    }

    [Fact]
    public async Task Headers_are_final_after_OnStarting_and_repeated_ones_are_joined()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();

        var reply = await host.GetAsync("/headers");

        Assert.Equal(("""{"vary":"a, b","x-module-late":"1"}""", "read-only"), (reply.Headers.ToJsonString(), await reply.ReadAsync()));
    }

    [Theory]
    [InlineData("/waits")]
    [InlineData("/blocks")]
    public async Task A_flush_reaches_the_client_while_the_handler_goes_on(string path)
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var reply = await host.GetAsync(path);

        Assert.Equal("first", await reply.ReadLineAsync());
        host.Module.Resume.SetResult();
        Assert.Equal("second", await reply.ReadAsync());
    }

    [Fact]
    public async Task A_handler_waits_for_a_client_that_does_not_read()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var reply = await host.GetAsync("/endless");

        await reply.ReadLineAsync();
        reply.Body.Dispose();

        Assert.InRange(await host.Module.Written.Task.WaitAsync(Limit, Token), 1, 2 * BodyPipe.WindowBytes);
    }

    [Theory]
    [InlineData("/throws", "it broke")]
    [InlineData("/too-short", "Content-Length is 9")]
    [InlineData("/too-long", "more than the 1 bytes")]
    public async Task An_exception_before_the_first_flush_is_a_failure_of_the_route(string path, string trace)
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => host.GetAsync(path));

        Assert.Contains(trace, error.Traceback, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/throws-late", "it broke")]
    [InlineData("/aborts", "aborted the request")]
    public async Task A_failure_after_a_flush_aborts_the_stream(string path, string message)
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var reply = await host.GetAsync(path);

        await Assert.ThrowsAsync<IOException>(reply.ReadAsync);

        Assert.Equal(200, reply.Status);
        Assert.Contains(message, reply.Body.Pipe!.Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancelled_request_is_aborted_and_does_not_look_complete()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        using var cancel = new CancellationTokenSource();
        var sending = host.SendAsync(Request("/until-aborted"), cancel: cancel);

        await host.Module.Entered.Task.WaitAsync(Limit, Token);
        await cancel.CancelAsync();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => sending);
        Assert.Equal((-ErrorCode.Canceled, null), (error.Errno, error.Traceback));
    }

    [Fact]
    public async Task Work_after_the_response_neither_delays_it_nor_is_cancelled_and_its_failure_is_logged()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        using var cancel = new CancellationTokenSource();

        var reply = await host.SendAsync(Request("/goes-on"), cancel: cancel);
        await cancel.CancelAsync();
        host.Module.Resume.SetResult();

        Assert.Equal(202, reply.Status);
        await host.UntilAsync(static host => host.Log.Count > 0);
        Assert.Contains("aborted: False", Assert.Single(host.Log).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_upload_is_read_while_it_arrives()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var pipe = new BodyPipe();
        var sending = host.SendAsync(Request("/upload", "PUT"), new MessageBody { Pipe = pipe });

        await pipe.WriteAsync(new byte[3 << 20], Token).AsTask().WaitAsync(Limit, Token);
        pipe.Complete();

        Assert.Equal($"{3 << 20}", await (await sending).ReadAsync());
    }

    [Fact]
    public async Task An_incomplete_upload_fails_the_read_and_is_no_fault_of_the_module()
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();
        var pipe = new BodyPipe();
        var sending = host.SendAsync(Request("/upload", "PUT"), new MessageBody { Pipe = pipe });

        await pipe.WriteAsync(new byte[5], Token).AsTask().WaitAsync(Limit, Token);
        pipe.Abort(new ModuleCallException(-ErrorCode.InputOutput, "the client has left"));

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => sending);
        Assert.Equal((-ErrorCode.Canceled, null), (error.Errno, error.Traceback));
    }

    [Theory]
    [InlineData(4, 200)]
    [InlineData(5, 413)]
    public async Task An_endpoint_can_lower_the_limit_of_the_body(int length, int status)
    {
        await using var host = await FakeModuleHost.StartAsync<Api>();

        var reply = await host.SendAsync(Request("/small", "PUT"), new MessageBody { Bytes = new byte[length] });

        Assert.Equal(status, reply.Status);
    }

    internal sealed class Api : MgrModule
    {
        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Resume { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<int> Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        [ModuleMount("/app")]
        public WebApplication Mount(WebApplicationBuilder builder)
        {
            var app = builder.Build();
            app.MapGet("/echo/{*rest}", static (string rest, string q, HttpRequest request) => $"{rest}|{q}|{request.GetDisplayUrl()}");
            app.MapGet("/admin", Describe).RequireAuthorization(new AuthorizeAttribute { Roles = "full,module_admin" });
            app.MapGet("/user", Describe).RequireAuthorization();
            app.MapGet("/forbid", static () => Results.Forbid());
            app.MapGet("/json", static () => new { Ok = true });
            app.MapGet("/bytes", static (int length) => Results.Bytes(new byte[length]));
            app.MapGet("/file", () => Results.File(Path.Combine(Host.Identity.DataDirectory, "file"), enableRangeProcessing: true));
            app.MapPut("/upload", CountAsync);
            app.MapPut("/small", CountAsync).WithMetadata(new RequestSizeLimitAttribute(4));
            app.Use(next => context => context.GetEndpoint() is null ? HandleAsync(context, next) : next(context));
            return app;
        }

        private static string Describe(ClaimsPrincipal user) => $"{user.Identity!.Name} {user.FindFirstValue(ClaimTypes.Role)}";

        private static async Task<long> CountAsync(Stream body)
        {
            using var copy = new MemoryStream();
            await body.CopyToAsync(copy);
            return copy.Length;
        }

        private async Task HandleAsync(HttpContext context, RequestDelegate next)
        {
            var response = context.Response;
            switch (context.Request.Path.Value)
            {
                case "/synchronous":
                    response.Body.Write(new byte[3000000]);
                    break;
                case "/unflushed":
                    response.BodyWriter.GetSpan(5).Clear();
                    response.BodyWriter.Advance(5);
                    break;
                case "/headers":
                    response.Headers.Vary = new(["a", "b"]);
                    response.OnStarting(() => Task.FromResult(response.Headers["X-Module-Late"] = "1"));
                    await response.StartAsync();
                    await response.WriteAsync(response.Headers.IsReadOnly ? "read-only" : "writable");
                    break;
                case "/waits":
                    await response.WriteAsync("first\n");
                    await Resume.Task;
                    await response.WriteAsync("second");
                    break;
                case "/blocks":
                    await response.WriteAsync("first\n");
                    Resume.Task.Wait(Limit + Limit);
                    await response.WriteAsync("second");
                    break;
                case "/endless":
                    var written = 0;
                    for (; !context.RequestAborted.IsCancellationRequested; written += 1 << 16)
                    {
                        await response.WriteAsync(new string('\n', 1 << 16));
                    }

                    Written.SetResult(written);
                    break;
                case "/throws":
                    throw new FormatException("it broke");
                case "/too-short":
                    response.ContentLength = 9;
                    break;
                case "/too-long":
                    response.ContentLength = 1;
                    await response.WriteAsync("12");
                    break;
                case "/throws-late":
                    await response.WriteAsync("first\n");
                    throw new FormatException("it broke");
                case "/aborts":
                    await response.Body.WriteAsync(new byte[100000]);
                    context.Abort();
                    break;
                case "/until-aborted":
                    Entered.SetResult();
                    await Task.Delay(Timeout.Infinite, context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    break;
                case "/goes-on":
                    response.StatusCode = 202;
                    await response.CompleteAsync();
                    await Resume.Task;
                    throw new FormatException($"aborted: {context.RequestAborted.IsCancellationRequested}");
                default:
                    await next(context);
                    break;
            }
        }
    }
}
