using System.Text.Json;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Secrets;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Storage;

/// <summary>The records that mgrp 0.3 (ada096f) stored in tests/assets/manager/old-records.sh. Do not regenerate the sample.</summary>
public sealed class StoredRecordTests
{
    private static readonly Dictionary<string, string> Sample = JsonSerializer.Deserialize<Dictionary<string, string>>(
        File.ReadAllText(RepositoryFolder.File("tests/assets/stores/host-records-0.3.0.json")))!;

    [Fact]
    public void Every_kind_of_record_is_read_and_encoded_to_the_same_bytes()
    {
        string[] keys =
        [
            .. RoundTrip(ActionPage.Records),
            .. RoundTrip(ModuleModes.Records),
            .. RoundTrip(PackageRecords.Installations),
            .. RoundTrip(PackageRecords.Reports),
            .. RoundTrip(ScheduleStore.Runs),
            .. RoundTrip(ScheduleStore.Pauses),
            .. RoundTrip(StoredSecret.Records),
        ];

        Assert.Equal(Sample.Keys.Order(StringComparer.Ordinal), keys.Order(StringComparer.Ordinal));
    }

    private static List<string> RoundTrip<T>(RecordSet<T> kind)
        where T : class
    {
        var records = kind.List(KeySnapshot.Of(Sample)).ToList();
        Assert.NotEmpty(records);
        Assert.All(records, stored => Assert.Equal(Sample[kind.Prefix + stored.Name], kind.Encode(stored.Record)));
        return [.. records.Select(stored => kind.Prefix + stored.Name)];
    }
}
