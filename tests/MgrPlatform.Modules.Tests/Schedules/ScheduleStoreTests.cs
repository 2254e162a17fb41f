using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;

namespace MgrPlatform.Modules.Tests.Schedules;

public sealed class ScheduleStoreTests
{
    private const string Keys = "mgr/.schedules/planner/tick/";

    private readonly MemoryBackend _backend = new() { ActiveEpoch = 20 };
    private readonly ScheduleStore _store;

    public ScheduleStoreTests() => _store = new ScheduleStore(_backend, "planner", "tick");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(20u, "20")]
    [InlineData(3u, "13")]
    public async Task The_stored_sample_of_format_1_is_read_and_written_back_unchanged_under_a_higher_key(uint epoch, string key)
    {
        var json = await File.ReadAllTextAsync(RepositoryFolder.File("tests/assets/schedules/format-1.json"), Token);
        var sample = JsonSerializer.Deserialize<Dictionary<string, string>>(json)!;
        await Task.WhenAll(sample.Select(pair => _backend.SetStoreAsync(pair.Key, pair.Value, Token)));
        _backend.ActiveEpoch = epoch;

        var record = await _store.LoadAsync(Token);
        await _store.SaveAsync(record!, Token);

        var due = new DateTimeOffset(2026, 1, 3, 2, 0, 0, TimeSpan.Zero);
        Assert.Equal(
            new ScheduleRecord(1, "cron 0 2 * * SAT (UTC)", due, due, due.AddSeconds(0.25), false, 1.5, "ValueError: no pool"), record);
        Assert.Equal(new PauseRecord(1, IsPaused: true, due.AddHours(32)), _store.Pause);
        Assert.Equal([Keys + key, Keys + "pause"], _backend.Store.Keys);
        Assert.Equal(sample[Keys + "12"], _backend.Store[Keys + key]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"format":1}""")]
    [InlineData("""{"format":2,"is_paused":false,"since":"2026-01-04T10:00:00+00:00"}""")]
    [InlineData("""{"format":1,"is_paused":false,"since":"9999-12-31T23:59:59+00:00"}""")]
    public async Task A_damaged_record_counts_as_none_and_a_damaged_pause_as_paused(string json)
    {
        await _backend.SetStoreAsync(Keys + "7", json, Token);
        await _backend.SetStoreAsync(Keys + "pause", json, Token);

        Assert.Null(await _store.LoadAsync(Token));
        Assert.True(_store.Pause!.IsPaused);
    }

    [Fact]
    public async Task A_replaced_manager_loads_nothing()
    {
        _backend.ActiveEpoch = null;

        await Assert.ThrowsAsync<CommandException>(() => _store.LoadAsync(Token));
    }
}
