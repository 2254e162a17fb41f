using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class PagesTests
{
    [Theory]
    [InlineData("{}", "pages: must be a list")]
    [InlineData("""[{"command": "a"}]""", "pages[0].title: must be a string")]
    [InlineData("""[{"title": "A", "command": "a", "refresh_s": 0}]""", "pages[0].refresh_s: must be a whole number from 1")]
    [InlineData("""[{"title": "A", "command": "a", "refresh": 5}]""", "pages[0].refresh: unknown field")]
    [InlineData("""[{"title": "A", "command": "a", "sections": [{"view": "jobs"}]}]""", "pages[0].command: cannot be combined")]
    [InlineData("""[{"title": "A", "command": "a", "inputs": "host"}]""", "pages[0].inputs: must be a list")]
    [InlineData("""[{"title": "A", "sections": []}]""", "pages[0].sections: must be a list of 1 to 16")]
    [InlineData("""[{"title": "A", "sections": [{"view": "pie"}]}]""", "pages[0].sections[0].view: must be one of table, list")]
    [InlineData("""[{"title": "A", "sections": [{"view": "bars"}]}]""", "pages[0].sections[0].command: must be a string")]
    [InlineData("""[{"title": "A", "sections": [{"view": "metric"}]}]""", "pages[0].sections[0].metric: must be a string")]
    [InlineData("""[{"title": "A", "sections": [{"view": "jobs", "command": "a"}]}]""", "pages[0].sections[0].command: unknown field")]
    [InlineData("""[{"title": "A", "sections": [{"command": "a", "args": []}]}]""", "pages[0].sections[0].args: must be an object")]
    [InlineData("""[{"title": "A", "sections": [{"command": "a", "args": {"n": null}}]}]""", "pages[0].sections[0].args.n: must be")]
    public void A_bad_page_is_named(string pages, string problem)
    {
        var (_, problems) = ManifestReader.Read(Encoding.UTF8.GetBytes($$"""{"name": "a", "language": "python", "pages": {{pages}}}"""));

        Assert.StartsWith(problem, Assert.Single(problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[]", "arguments: must be an object")]
    [InlineData("""{"n": "pools"}""", "arguments: must be an object")]
    [InlineData("""{"n": {"hint": "3"}}""", "arguments.n.hint: unknown field")]
    [InlineData("""{"n": {"example": 3}}""", "arguments.n.example: must be a string")]
    [InlineData("""{"n": {"choices": "racks"}}""", "arguments.n.choices: must be one of pools, hosts, classes")]
    [InlineData("""{"n": {"choices": "pools", "choices_command": "a"}}""", "arguments.n.choices_command: cannot be combined")]
    public void A_bad_argument_is_named(string arguments, string problem) =>
        A_bad_page_is_named($$"""[{"title": "A", "command": "a", "arguments": {{arguments}}}]""", $"pages[0].{problem}");

    [Theory]
    [InlineData("thresholds", "3", ": must be a list of at most 16 objects")]
    [InlineData("thresholds", """{"level": "warning", "from": 1}""", "[0].columns: must name at least one column")]
    [InlineData("thresholds", """{"columns": ["n"], "level": "red", "from": 1}""", "[0].level: must be one of warning, critical")]
    [InlineData("thresholds", """{"columns": ["n"], "level": "warning"}""", "[0].from: must be a number, or one of nearfull, full")]
    [InlineData("thresholds", """{"columns": ["n"], "level": "warning", "from": 1e999}""", "[0].from: must be a number")]
    [InlineData("actions", """{"title": "B"}""", "[0].command: an action must have either")]
    [InlineData("actions", """{"title": "B", "command": "a", "input": "n"}""", "[0].command: an action must have either")]
    [InlineData("jobs", "\"drain\"", ": unknown field")]
    public void A_bad_threshold_or_action_is_named(string field, string item, string problem) => A_bad_page_is_named(
        $$"""[{"title": "A", "sections": [{"command": "a", "{{field}}": [{{item}}]}]}]""", $"pages[0].sections[0].{field}{problem}");

    [Theory]
    [InlineData("""{"n": {"choices_command": "a ls"}}""", """{"title": "B", "input": "n"}""", null)]
    [InlineData("""{"n": {"choices": "pools"}}""", """{"title": "B", "command": "a rm"}""", null)]
    [InlineData("""{"m": {"example": "3"}}""", "", "'m' in 'arguments', which is not an argument of any of its commands")]
    [InlineData("""{"n": {"choices_command": "osd ls"}}""", "", "'osd ls', which the module does not declare")]
    [InlineData("""{"n": {"choices_command": "a rm"}}""", "", "must have the permission 'r'")]
    [InlineData("""{"n": {"choices_command": "a plan"}}""", "", "must have no required argument")]
    [InlineData("{}", """{"title": "B", "input": "m"}""", "sets 'm', which is not in 'inputs'")]
    [InlineData("{}", """{"title": "B", "command": "osd purge"}""", "'osd purge', which the module does not declare")]
    [InlineData("{}", """{"title": "B", "command": "a start"}""", "has the secret argument 'pin'; ask for it in a form")]
    public void Choices_and_actions_must_fit_the_declared_commands(string arguments, string action, string? problem)
    {
        var problems = new List<string>();
        var json = JsonElement.Parse($$"""
            [{"title": "A", "inputs": ["n"], "arguments": {{arguments}}, "sections": [{"command": "a plan", "actions": [{{action}}]}]}]
            """);

        var mismatch = PageRules.FindMismatch(new PagesReader(problems).Read(json), [
            new CommandDeclaration("a plan name=n,type=CephInt", "", "r"),
            new CommandDeclaration("a ls", "", "r"),
            new CommandDeclaration("a rm", "", "rw"),
            new CommandDeclaration("a start name=pin,type=CephString", "", "rw") { SecretNames = ["pin"] },
        ]);

        Assert.Empty(problems);
        Assert.Equal(problem, mismatch?[^(problem?.Length ?? 0)..]);
    }

    [Theory]
    [InlineData("a show name=n,type=CephInt,req=false", "r", null)]
    [InlineData("a list", "r", "which the module does not declare")]
    [InlineData("a show", "rw", "a page can show only a command with 'r'")]
    [InlineData("a show name=n,type=CephInt", "r", "requires the argument 'n'; make it optional, or add it to 'inputs' or 'args'")]
    public void A_page_shows_a_read_only_command_of_its_own_module(string signature, string permission, string? problem)
    {
        var mismatch = PageRules.FindMismatch([new PluginPage("A", "a show", 10)], [new CommandDeclaration(signature, "", permission)]);

        Assert.Equal(problem, mismatch?[^(problem?.Length ?? 0)..]);
    }

    [Theory]
    [InlineData("[]", """{"view": "form", "command": "a start"}""", null)]
    [InlineData("[]", """{"view": "form", "command": "a start", "input_label": "Hosts", "output": "structured"}""", null)]
    [InlineData("[]", """{"view": "form", "command": "a start", "fields": ["pin"]}""", null)]
    [InlineData("[]", """{"view": "form", "command": "a start", "fields": ["pni"]}""", "has no argument 'pni'")]
    [InlineData("[]", """{"view": "bars", "command": "a plan", "args": {"n": 3}}""", null)]
    [InlineData("""["n"]""", """{"command": "a plan"}""", null)]
    [InlineData("[]", """{"view": "form", "command": "osd purge"}""", "which the module does not declare")]
    [InlineData("[]", """{"view": "tiles", "command": "a start"}""", "a page can show only a command with 'r'")]
    [InlineData("[]", """{"view": "form", "command": "a start", "args": {"prefix": "osd purge"}}""", "has no argument 'prefix'")]
    [InlineData("""["pin"]""", """{"view": "form", "command": "a start"}""", "appear in URLs, so ask for it in a form")]
    [InlineData("""["n"]""", """{"view": "jobs"}""", "the input 'n', which is not an argument of any of its commands")]
    public void Sections_and_inputs_must_fit_the_declared_commands(string inputs, string section, string? problem)
    {
        var problems = new List<string>();
        var json = JsonElement.Parse($$"""[{"title": "A", "inputs": {{inputs}}, "sections": [{{section}}]}]""");
        var plan = new CommandDeclaration("a plan name=n,type=CephInt", "", "r");
        var start = new CommandDeclaration("a start name=pin,type=CephString", "", "rw") { SecretNames = ["pin"] };

        var mismatch = PageRules.FindMismatch(new PagesReader(problems).Read(json), [plan, start]);

        Assert.Empty(problems);
        Assert.Equal(problem, mismatch?[^(problem?.Length ?? 0)..]);
    }
}
