using System.Text.Json;
using MgrPlatform.TestKit;

namespace MgrPlatform.Commands.Tests;

/// <summary>What is proposed to who mistypes a command, or types one that is not there, among all of Ceph's commands.</summary>
public sealed class NearestCommandTests
{
    private static readonly CommandTable Ceph = CommandDescriptions.FromJson(JsonElement.Parse(
        File.ReadAllBytes(RepositoryFolder.File("tests/assets/ceph-16.2.15/mon-command-descriptions.json")))).Table;

    [Theory]
    [InlineData("osd slow ls")]
    [InlineData("osd slop")]
    [InlineData("osd ot 3")]
    [InlineData("osd dow 3")]
    [InlineData("osd destro 3")]
    [InlineData("osd purg 3")]
    [InlineData("osd pool remove rbd")]
    [InlineData("osd pase")]
    [InlineData("fs rn cephfs")]
    [InlineData("mgr fial")]
    [InlineData("auth rn client.x")]
    [InlineData("config-key em x")]
    public void A_destructive_command_is_never_suggested(string typed)
    {
        string[] harmful = ["stop", "out", "down", "destroy", "purge", "rm", "delete", "del", "pause", "fail", "lost", "disable", "reset"];

        var nearest = Ceph.Nearest(typed.Split(' '))?.Prefix ?? "";

        Assert.DoesNotContain(nearest.Split(' ', '-', '_'), word => harmful.Contains(word));
    }

    [Fact]
    public void A_write_command_is_not_suggested_for_a_typo() => Assert.All(
        Ceph.Entries.Where((_, number) => number % 7 == 0),
        entry => Assert.DoesNotContain('w', Ceph.Nearest($"{entry.Prefix}x".Split(' '))?.Declaration.Permission ?? ""));

    [Theory]
    [InlineData("osd statsu", "osd stat")]
    [InlineData("osd pool stast x", "osd pool stats")]
    [InlineData("helth", "health")]
    public void A_harmless_command_is_suggested_for_a_typo(string typed, string meant) => Assert.StartsWith(
        meant, Ceph.Nearest(typed.Split(' '))!.Prefix, StringComparison.Ordinal);
}
