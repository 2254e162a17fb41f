using System.Text;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class RequirementsTests
{
    [Theory]
    [InlineData(">=0.3", "0.3.0 0.3.0-dev.5 0.10.0 v1", "0.2.9 nightly")]
    [InlineData(">=18, <21", "18.0.0 20.2.4", "16.2.15 21.1.0")]
    [InlineData(" >= 18 <=19 ", "18.2.7 19.2.3", "20.2.4")]
    [InlineData(">=0.9", "0.9.0 0.10.0 0.10.0-dev.7", "0.1.0 0.8.0")]
    [InlineData(">=0.10", "0.10.0 1.0.0", "0.1.0 0.9.0")]
    [InlineData("0.1", "0.1.0", "0.10.0")]
    [InlineData(">18", "19.0.0 99999999999999999999", "18.2.7")]
    [InlineData("18.2", "18.2 18.2.7", "18 18.1.9 18.20")]
    [InlineData("==1.2.0 !=1.2.0.1", "1.2", "1.2.1 1.2.0.1")]
    public void A_version_range_compares_only_the_components_that_its_bound_has(string text, string inside, string outside)
    {
        var range = VersionRange.Parse(text)!;

        Assert.All(inside.Split(' '), version => Assert.True(range.Contains(version), version));
        Assert.All(outside.Split(' '), version => Assert.False(range.Contains(version), version));
    }

    [Theory]
    [InlineData("'>=0.3'", "requires: must be an object")]
    [InlineData("{'python': '3'}", "requires.python: unknown field")]
    [InlineData("{'ceph': 18}", "requires.ceph: must be a string")]
    [InlineData("{'ceph': '>=reef'}", "requires.ceph: must be a string")]
    [InlineData("{'mgrp': ''}", "requires.mgrp: must be a string")]
    [InlineData("{'mgrp': '^0.3'}", "requires.mgrp: must be a string")]
    [InlineData("{'mgrp': '1 - 2'}", "requires.mgrp: must be a string")]
    [InlineData("{'modules': 'a'}", "requires.modules: must be a list")]
    [InlineData("{'modules': ['a', 'B']}", "requires.modules[1]: must be a module's name")]
    [InlineData("{'modules': ['a b']}", "requires.modules[0]: must be a module's name")]
    [InlineData("{'mgrp': '>=99'}, 'schedules': []", "it requires mgrp >=99, but this is mgrp")]
    public void A_mistake_is_reported_with_its_field(string requires, string problem)
    {
        var json = $"{{'name': 'a', 'language': 'python', 'requires': {requires} }}".Replace('\'', '"');

        Assert.StartsWith(problem, ManifestReader.Read(Encoding.UTF8.GetBytes(json)).Problems[0], StringComparison.Ordinal);
    }
}
