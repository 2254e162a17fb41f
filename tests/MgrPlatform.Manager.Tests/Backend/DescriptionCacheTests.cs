using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;

namespace MgrPlatform.Manager.Tests.Backend;

public sealed class DescriptionCacheTests
{
    private static readonly CommandTarget Osd = new("osd", "0");
    private static readonly CommandResult Described = CommandResult.Success("""{"cmd000": {"sig": ["compact"]}}""");

    private readonly ManualTimeProvider _time = new();
    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DescriptionCache _cache;
    private Task<CommandResult> _reply = Task.FromResult(Described);
    private string _version = "1";
    private int _requests;

    public DescriptionCacheTests() => _cache = new DescriptionCache(SendAsync, _ => _version, static () => true, _time);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Daemons_with_equal_descriptions_share_one_table()
    {
        var first = await _cache.FindAsync(Osd, Token);

        Assert.NotNull(first?.Find("compact"));
        Assert.Same(first, await _cache.FindAsync(new CommandTarget("osd", "1"), Token));
    }

    [Fact]
    public async Task A_silent_target_delays_one_command_and_is_asked_again_later()
    {
        _reply = new TaskCompletionSource<CommandResult>().Task;
        var waiting = _cache.FindAsync(Osd, Token);
        await _asked.Task;
        _time.Advance(DescriptionCache.Timeout);

        Assert.Null(await waiting);
        _reply = Task.FromResult(Described);
        Assert.Null(await _cache.FindAsync(Osd, Token));
        _time.Advance(DescriptionCache.RetryInterval);
        Assert.NotNull(await _cache.FindAsync(Osd, Token));
    }

    [Fact]
    public async Task A_caller_that_is_cancelled_leaves_the_request_to_the_others()
    {
        var reply = new TaskCompletionSource<CommandResult>();
        _reply = reply.Task;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _cache.FindAsync(Osd, new CancellationToken(canceled: true)));
        reply.SetResult(Described);

        Assert.NotNull(await _cache.FindAsync(Osd, Token));
        Assert.Equal(1, _requests);
    }

    [Theory]
    [InlineData(-Errno.AccessDenied, "")]
    [InlineData(0, "{")]
    [InlineData(0, "[]")]
    [InlineData(0, """{"cmd000": {"sig": ["a"], "flags": "b"}}""")]
    public async Task After_a_bad_reply_only_the_monitors_keep_their_earlier_descriptions(int code, string output)
    {
        await Task.WhenAll(_cache.FindAsync(Osd, Token), _cache.FindAsync(DescriptionCache.Monitors, Token));
        _version = "2";
        _reply = Task.FromResult(CommandResult.Success(output) with { Code = code });

        Assert.Null(await _cache.FindAsync(Osd, Token));
        Assert.NotNull((await _cache.FindAsync(DescriptionCache.Monitors, Token))?.Find("compact"));
    }

    [Fact]
    public void An_OSD_has_a_new_version_after_a_restart_and_none_if_it_does_not_exist()
    {
        var state = new ClusterView(new ConfigSnapshot(ManagerKeys.All), _time).State;
        var versions = new TargetVersions(state);
        var map = SnapshotReader.Read(RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot")).OsdMap;
        state.Apply(new MonitorEvent.OsdMapChanged(map, IsWhole: true), []);
        var before = versions.Find(Osd);

        var restarted = map.Daemons with { Infos = [.. map.Daemons.Infos.Select(static info => info with { UpFrom = 9999 })] };
        state.Apply(new MonitorEvent.OsdMapChanged(map with { Daemons = restarted }, IsWhole: true), []);

        Assert.NotEqual(before, versions.Find(Osd));
        Assert.Null(versions.Find(new CommandTarget("osd", "9999")));
    }

    private Task<CommandResult> SendAsync(CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken token)
    {
        Interlocked.Increment(ref _requests);
        _asked.TrySetResult();
        return _reply.WaitAsync(token);
    }
}
