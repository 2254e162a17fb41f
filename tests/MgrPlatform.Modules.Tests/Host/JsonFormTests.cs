using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

[Trait("tier", "slow")]
public sealed class JsonFormTests
{
    private const string Plain = """{"format":1,"stored_json":"plain"}""";
    private const string Attributes = """{"format":1,"stored_json":"attributes"}""";
    private const string Source = """
        using System.Text.Json;
        using System.Text.Json.Serialization;
        using MgrPlatform.PluginSdk;

        public sealed class Millis : JsonConverter<TimeSpan>
        {
            public override TimeSpan Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
                TimeSpan.FromMilliseconds(reader.GetDouble());

            public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
                writer.WriteNumberValue(value.TotalMilliseconds);
        }

        public sealed record Policy([property: JsonConverter(typeof(Millis))] TimeSpan Time);

        public sealed class Keeper : MgrModule
        {
            [ModuleCommand("keeper save")]
            public async Task Save(string key, CancellationToken token)
            {
                await Host.Store.SetJsonAsync(key, new Policy(TimeSpan.FromDays(30)), token);
                await Host.Jobs.StartAsync("keep", key, null, new Policy(TimeSpan.FromDays(7)), token);
            }

            [ModuleCommand("keeper days")]
            public async Task<string> Days(CancellationToken token) => string.Join(' ',
                from job in await Host.Jobs.ListAsync(token)
                select $"{Host.Store.GetJson<Policy>(job.Key)!.Time.TotalDays}/{job.GetState<Policy>().Time.TotalDays}");

            [Job]
            public JobStep Keep(Job job) => JobStep.Next(job.GetState<Policy>());
        }
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    [Fact]
    public async Task The_form_is_recorded_after_a_monitor_outage_and_a_damaged_record_stops_a_reload_and_an_export()
    {
        const string Key = "mgr/.levels/greeter_net";
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModules.Copy("greeter_net", plugins);
            backend.Enable("greeter_net");
            backend.IsStoreDown = true;
        });
        await test.UntilRunningAsync("greeter_net");

        test.Backend.IsStoreDown = false;

        await test.Backend.UntilAsync(static backend => backend.Store.GetValueOrDefault(Key) == Attributes, "recorded", Timeout);
        test.Backend.SetStore([Key], "{");
        var problem = await test.Host.ReloadAsync("greeter_net", TestContext.Current.CancellationToken);
        Assert.Contains($"{Key} is damaged; restore the key", problem, StringComparison.Ordinal);
        var export = await test.CallAsync("module export", ("module", "greeter_net"));
        Assert.Contains($"{Key} is damaged; restore the key", export.Status, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Plain_values_keep_their_meaning_after_the_level_is_removed_from_the_manifest()
    {
        await using var test = await TestModuleHost.StartAsync(Install);
        await test.Backend.UntilAsync(static backend => backend.Store.GetValueOrDefault("mgr/.levels/keeper") == Plain, "plain", Timeout);

        test.WriteFile("keeper", "plugin.json", Manifest(""));
        await test.UntilAsync("keeper", static status => status.CurrentRun is not null, "built", Timeout);
        await test.CallAsync("keeper save", ("key", "old"));
        await test.CallAsync("keeper save", ("key", "new"));
        await test.Backend.SetStoreAsync("mgr/keeper/old", """{"time":2592000}""", TestContext.Current.CancellationToken);

        Assert.Equal("30/7 30/7", (await test.CallAsync("keeper days")).OutputText);
        Assert.Equal("""["mgrp:json:1","attributes",{"time":2592000000}]""", test.Backend.Store["mgr/keeper/new"]);
    }

    private static string Manifest(string field) =>
        $$"""{"name": "keeper", "language": "dotnet", {{field}} "capabilities": {"store": ["*"]} }""";

    private static void Install(string plugins, MemoryBackend backend)
    {
        const string Project = """<Project Sdk="Microsoft.NET.Sdk"><Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" /></Project>""";
        TestModuleHost.WriteFile(plugins, "keeper", "keeper.csproj", Project);
        TestModuleHost.WriteFile(plugins, "keeper", "Keeper.cs", Source);
        TestModuleHost.WriteFile(plugins, "keeper", "plugin.json", Manifest(""" "level": "0.6", """));
        backend.Enable("keeper");
    }
}
