using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class PagesTests
{
    [Theory]
    [InlineData("{}", "pages: must be a list")]
    [InlineData("""[{"command": "a"}]""", "pages[0].title: must be a string")]
    [InlineData("""[{"title": "A", "command": "a", "refresh_s": 0}]""", "pages[0].refresh_s: must be a whole number from 1")]
    [InlineData("""[{"title": "A", "command": "a", "refresh": 5}]""", "pages[0].refresh: unknown field")]
    public void A_bad_page_is_named(string pages, string problem)
    {
        var (_, problems) = ManifestReader.Read(Encoding.UTF8.GetBytes($$"""{"name": "a", "language": "python", "pages": {{pages}}}"""));

        Assert.StartsWith(problem, Assert.Single(problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a show name=n,type=CephInt,req=false", "r", null)]
    [InlineData("a list", "r", "which the module does not declare")]
    [InlineData("a show", "rw", "a page can show only a command with 'r'")]
    [InlineData("a show name=n,type=CephInt", "r", "requires the argument 'n'; make it optional")]
    public void A_page_shows_a_read_only_command_of_its_own_module(string signature, string permission, string? problem)
    {
        var mismatch = PagesReader.FindMismatch([new PluginPage("A", "a show", 10)], [new CommandDeclaration(signature, "", permission)]);

        Assert.Equal(problem, mismatch?[^(problem?.Length ?? 0)..]);
    }
}
