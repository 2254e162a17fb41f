using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Which runs are notified at their start. <c>AlarmScripts</c> in the simulation covers reloads and failovers.</summary>
public sealed class FirstNotificationTests
{
    private const string Code = """
        NOTIFY_TYPES = ['osd_map', 'fs_map', 'clog']
            seen = []
            def notify(self, kind, name): self.seen.append(getattr(kind, 'value', kind))
            @CLIReadCommand('seen')
            def show(self): return 0, ' '.join(self.seen), ''
        """;

    [Theory]
    [InlineData("", false, "osd_map fs_map")]
    [InlineData(""" "compatibility": "ceph-mgr" """, false, "fs_map")]
    [InlineData("", true, "fs_map")]
    public async Task A_module_with_a_manifest_is_notified_of_existing_documents_except_in_a_check(string fields, bool isCheck, string seen)
    {
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestPackage.WriteFolder(plugins, "1.0.0", Code, fields);
                backend.Publish("osd_map", "{}");
                backend.Enable("hello");
            },
            options => options with { Offline = isCheck ? new OfflineMode() : null });
        await test.UntilAsync("hello", _ => test.Host.FindAgent("hello")?.Snapshot.ServingSince is not null, "serving");

        test.Backend.Publish("fs_map", "{}");

        await test.UntilAsync("hello", _ => test.CallAsync("seen").Result.OutputText.Contains("fs_map", StringComparison.Ordinal), "seen");
        Assert.Equal(seen, (await test.CallAsync("seen")).OutputText.TrimEnd());
    }
}
