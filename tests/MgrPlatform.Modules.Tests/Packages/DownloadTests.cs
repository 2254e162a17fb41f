using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>Package servers that are slow or send bad responses.</summary>
public sealed class DownloadTests : IDisposable
{
    private static readonly byte[] EmptyIndex = """{"format": 1, "modules": []}"""u8.ToArray();

    private readonly PackageServer _server = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stalled_download_blocks_no_other_command_and_a_key_removed_meanwhile_no_longer_counts()
    {
        await using var host = await PackageHost.StartAsync();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await host.AskAsync("module install --no-enable", host.Package("1.0.0"));
        await host.AskAsync("module trust add ops", Encoding.UTF8.GetBytes(key.ExportSubjectPublicKeyInfoPem()));
        var path = TestPackage.Make(host.Test.Folder, "3.0.0");
        PackageWriter.Sign(path, key);
        var slow = host.SayAsync($"module upgrade hello --url {_server.Origin}/p --sha256 {Checksum.OfFile(path)}");
        var request = await _server.AcceptAsync();

        await host.AskAsync("module trust rm ops");
        await host.AskAsync("module upgrade hello", host.Package("2.0.0"));
        await host.AskAsync("module rollback hello --from 2.0.0");
        await host.AskAsync("module trust require on");

        await PackageServer.RespondAsync(request, "200 OK", await File.ReadAllBytesAsync(path, Token));
        Assert.Equal(-Errno.PermissionDenied, (await slow).Code);
    }

    [Fact]
    public async Task A_command_that_waits_for_one_module_blocks_neither_another_module_nor_trust_rm()
    {
        await using var host = await PackageHost.StartAsync();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await host.AskAsync("module trust add ops", Encoding.UTF8.GetBytes(key.ExportSubjectPublicKeyInfoPem()));
        await host.AskAsync("module trust require on");
        var (loading, release) = (Path.Combine(host.Test.Folder, "loading"), Path.Combine(host.Test.Folder, "release"));
        var path = TestPackage.Make(host.Test.Folder, "1.0.0", more: $"""
            import os, time; open('{loading}', 'w').close()
                while not os.path.exists('{release}'): time.sleep(0.02)
            """);
        PackageWriter.Sign(path, key);
        var slow = host.SayAsync("module install", await File.ReadAllBytesAsync(path, Token));
        await Eventually.SeeAsync(() => File.Exists(loading), static exists => exists, "the module is loading", Token);

        await host.RefusesAsync("module rollback other", null, "no package 'other' is installed");
        await host.AskAsync("module trust rm ops");
        Assert.False(slow.IsCompleted);

        await File.WriteAllTextAsync(release, "", Token);
        Assert.Equal(-Errno.PermissionDenied, (await slow).Code);
        Assert.Empty(host.Pieces);
    }

    [Fact]
    public async Task A_download_is_abandoned_when_its_client_disconnects()
    {
        await using var host = await PackageHost.StartAsync();
        var hasGone = false;
        var slow = host.SayAsync($"module install --url {_server.Origin}/p --sha256 00", hasClientGone: () => Volatile.Read(ref hasGone));
        await using var request = await _server.AcceptAsync();

        Volatile.Write(ref hasGone, true);

        Assert.Equal(-Errno.Canceled, (await slow).Code);
        Assert.Empty(Directory.GetFileSystemEntries(host.Cache));
        Assert.Equal(-Errno.Canceled, (await host.SayAsync("module install", host.Package("1.0.0"), static () => true)).Code);
        Assert.Empty(host.Test.Backend.Store);
    }

    [Fact]
    public async Task Only_two_searches_read_the_index_at_a_time_and_the_others_wait()
    {
        await using var host = await PackageHost.StartAsync();
        var setting = host.AskAsync($"module index set {_server.Origin}/index.json");
        await PackageServer.RespondAsync(await _server.AcceptAsync(), "200 OK", EmptyIndex);
        await setting;
        Task<string>[] searches = [host.AskAsync("module search"), host.AskAsync("module search")];
        var (first, second) = (await _server.AcceptAsync(), await _server.AcceptAsync());

        // A search that did not wait would connect before its client's absence is noticed.
        var gone = await host.SayAsync("module search", hasClientGone: static () => true);
        Assert.Equal((-Errno.Canceled, false), (gone.Code, _server.HasPendingRequest));

        var third = host.AskAsync("module search");
        await PackageServer.RespondAsync(first, "200 OK", EmptyIndex);
        await PackageServer.RespondAsync(second, "200 OK", EmptyIndex);
        await PackageServer.RespondAsync(await _server.AcceptAsync(), "200 OK", EmptyIndex);
        await Task.WhenAll([.. searches, third]);
    }

    [Theory]
    [InlineData("302 Found\r\nLocation: file://FOLDER/index.json", "redirects to a URL that is not http or https")]
    [InlineData("404 \u001b[2Jgone", "HTTP status 404")]
    [InlineData("\u001b[2J", "cannot download from")]
    [InlineData("200 OK\r\n\u001b[2J", "cannot download from")]
    public async Task A_bad_response_is_reported_without_control_characters_and_with_only_the_origin(string head, string reason)
    {
        await using var host = await PackageHost.StartAsync();
        var setting = host.SayAsync($"module index set {_server.Origin}/secret/index.json?secret");

        head = head.Replace("FOLDER", host.Test.Folder, StringComparison.Ordinal);
        await PackageServer.RespondAsync(await _server.AcceptAsync(), head, []);

        var status = (await setting).Status;
        Assert.Contains(reason, status, StringComparison.Ordinal);
        Assert.Contains(_server.Origin, status, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"secret|\p{Cc}", status);
    }

    [Fact]
    public async Task A_redirect_is_followed_and_a_redirect_loop_is_refused()
    {
        await using var host = await PackageHost.StartAsync();
        var setting = host.AskAsync($"module index set {_server.Origin}/secret");
        await PackageServer.RespondAsync(await _server.AcceptAsync(), "302 Found\r\nLocation: /moved", []);
        await PackageServer.RespondAsync(await _server.AcceptAsync(), "200 OK", EmptyIndex);
        Assert.DoesNotContain("secret", await setting, StringComparison.Ordinal);

        var search = host.RefusesAsync("module search", null, "more than 20 redirects");
        for (var i = 0; i <= 20; i++)
        {
            await PackageServer.RespondAsync(await _server.AcceptAsync(), "307 Again\r\nLocation: /loop", []);
        }

        await search;
    }

    public void Dispose() => _server.Dispose();
}
