using MgrPlatform.TestKit;

namespace MgrPlatform.Plugins.Prometheus.Tests;

public sealed class ListeningTests
{
    [Fact]
    public async Task A_new_address_takes_effect_without_a_timer()
    {
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Time = new ManualTimeProvider());

        await exporter.Host.SetOptionAsync("server_addr", "127.0.0.2");

        await exporter.Host.UntilAsync(static host => host.PublishedUri?.StartsWith("http://127.0.0.2:", StringComparison.Ordinal) == true);
        var page = await exporter.Client.GetStringAsync(exporter.Host.PublishedUri + "metrics", TestContext.Current.CancellationToken);
        Assert.Contains("\nceph_health_status 0\n", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restart_of_the_server_is_retried_after_a_failed_call()
    {
        ISet<string> denied = null!;
        await using var exporter = await ExporterFixture.StartAsync(setup =>
            (setup.Time, denied) = (new ManualTimeProvider(), setup.Denied));
        denied.Add("get");
        await exporter.Host.SetOptionAsync("server_addr", "127.0.0.2");
        await exporter.Host.UntilAsync(static host => host.Log.Any(static line =>
            line.Message.Contains("will be retried", StringComparison.Ordinal)));

        denied.Remove("get");
        await exporter.Host.SetOptionAsync("healthcheck_history_max_entries", "1"); // Any change of an option starts the next attempt.

        await exporter.Host.UntilAsync(static host => host.PublishedUri?.StartsWith("http://127.0.0.2:", StringComparison.Ordinal) == true);
    }
}
