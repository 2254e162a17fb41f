using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;

namespace MgrPlatform.Modules.Tests.Jobs;

/// <summary>Do not regenerate the samples: clusters have records in these formats.</summary>
public sealed class JobStoreTests
{
    private const string Latest = "mgr/.jobs/m/drain/node-1/12";

    private readonly MemoryBackend _backend = new() { ActiveEpoch = 20 };

    public JobStoreTests() => AddSample("format-1.json");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Format_1_is_read_from_the_latest_term_and_encoded_to_the_same_bytes()
    {
        var jobs = await new JobStore(_backend, "m").LoadAsync(Token);

        Assert.Equal([_backend.Store[Latest], _backend.Store["mgr/.jobs/m/drain/12"]], jobs.Select(JobStore.Records.Encode));
        Assert.Equal(1200, new JobStatus("m", jobs[0]).RemainingSeconds);
    }

    [Fact]
    public async Task Format_2_is_a_failed_job_and_is_encoded_to_the_same_bytes()
    {
        AddSample("format-2.json");

        var job = (await new JobStore(_backend, "m").LoadAsync(Token))[^1];

        Assert.Equal(_backend.Store["mgr/.jobs/m/export/vm-1/12"], JobStore.Records.Encode(job));
        var status = new JobStatus("m", job);
        Assert.Equal(("failed", "the image was deleted", true), (status.Status, status.Note, job.IsFinished));
    }

    [Fact]
    public async Task A_late_write_of_a_replaced_manager_is_not_acknowledged_and_overwrites_nothing()
    {
        var (old, next) = (new JobStore(_backend, "m"), new JobStore(_backend, "m"));
        var job = (await old.LoadAsync(Token))[0];
        _backend.ActiveEpoch = 21;
        await next.LoadAsync(Token);
        await next.SaveAsync(job with { Phase = JobRecord.Paused }, Token);
        Assert.Single(_backend.Store.Below("mgr/.jobs/m/drain/node-1/"));

        _backend.ActiveEpoch = null;
        await Assert.ThrowsAsync<CommandException>(() => old.SaveAsync(job, Token));
        Assert.Equal((JobRecord.Paused, false), (next.Peek()[0].Phase, next.HasUnknownJobs));

        await Assert.ThrowsAsync<CommandException>(() => old.SaveAsync(job with { Key = "late" }, Token));
        Assert.True(next.HasUnknownJobs);
    }

    [Fact]
    public async Task A_job_of_format_1_counts_as_real_work()
    {
        var jobs = await new JobStore(_backend, "m").LoadAsync(Token);

        Assert.All(jobs, static job => Assert.True(JobModes.MustWait(job, isObserved: true)));
    }

    [Fact]
    public void An_observed_job_that_release_0_10_has_paused_in_act_mode_is_still_observed()
    {
        var record = JsonNode.Parse(_backend.Store[Latest])!;
        record["phase"] = "paused";
        record["message"] = "its changes in observe mode were not made; cancel it with --force and start it again, or resume it";
        _backend.SetStore([Latest], record.ToJsonString());

        Assert.Equal([true, false], new JobStore(_backend, "m").Peek().Select(static job => job.Observed));
    }

    [Fact]
    public async Task An_interrupted_purge_does_not_bring_an_older_record_back()
    {
        var jobs = new JobStore(_backend, "m");
        var store = new WatchedStore(_backend, () => Assert.DoesNotContain(jobs.Peek(), static job => job.Steps == 0));

        await JobStore.Records.RemoveAllAsync(store, "m", Token);

        Assert.Empty(_backend.Store.Below(JobStore.Prefix));
    }

    [Theory]
    [InlineData("\"format\":1", "\"format\":3")]
    [InlineData("running", "walking")]
    [InlineData("\"node-1\"", "\"node-2\"")]
    [InlineData("0.5", "7")]
    [InlineData("2026", "9999")]
    public async Task An_unreadable_job_does_not_run_from_an_older_record(string good, string bad)
    {
        _backend.SetStore([Latest], _backend.Store[Latest].Replace(good, bad, StringComparison.Ordinal));
        var store = new JobStore(_backend, "m");

        Assert.Equal("drain", Assert.Single(await store.LoadAsync(Token)).Id);
        Assert.False(store.HasUnknownJobs);
    }

    private void AddSample(string name)
    {
        var sample = File.ReadAllText(RepositoryFolder.File($"tests/assets/jobs/{name}"));
        foreach (var (key, value) in JsonSerializer.Deserialize<Dictionary<string, string>>(sample)!)
        {
            _backend.SetStore([key], value);
        }
    }

    private sealed class WatchedStore(MemoryBackend backend, Action afterWrite) : IClusterStore
    {
        public KeySnapshot Store => backend.Store;

        public async Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken)
        {
            await backend.SetStoreAsync(key, value, cancellationToken);
            afterWrite();
        }

        public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) => Task.FromResult(Store);

        public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) => backend.ConfirmActiveAsync(cancellationToken);
    }
}
