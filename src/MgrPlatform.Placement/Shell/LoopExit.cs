using static MgrPlatform.Placement.Shell.ShellNode;

namespace MgrPlatform.Placement.Shell;

/// <summary>Finds the test that ends a loop. It is the loop's condition, or in an endless loop the guard of <c>break</c>.</summary>
internal static class LoopExit
{
    public static bool IsJump(IReadOnlyList<string> words) => words is ["break" or "continue", ..] or ["return"] or ["return", "0"];

    /// <returns>Null unless the loop ends when one command or pipeline succeeds.</returns>
    public static ShellNode? FindTest(WhileLoop loop)
    {
        var guard = loop.Body.OfType<Branch>().FirstOrDefault(static branch => Leaves(branch.Then) || Leaves(branch.Else));
        var (test, onSuccess) = IsEndless(loop) ? (guard?.Condition, Leaves(guard?.Then ?? [])) : (loop.Condition, loop.IsUntil);
        return test is Simple or Pipeline && onSuccess != test is Pipeline { IsNegated: true } ? test : null;
    }

    public static ScriptLoop Describe(WhileLoop loop, List<ScriptCommand> commands)
    {
        var jumps = commands.RemoveAll(static command => IsJump(command.Words));
        var hasOtherExit = jumps != (IsEndless(loop) ? 1 : 0) || commands.Exists(static command => command.Words is ["return", ..]);
        var test = commands.FindAll(static command => command.IsLoopTest);
        var parts = FindTest(loop) is Pipeline pipeline ? pipeline.Parts.Count : 1;
        return new ScriptLoop(commands, hasOtherExit || test.Count != parts ? [] : test);
    }

    private static bool IsEndless(WhileLoop loop) =>
        loop is { IsUntil: false, Condition: Simple { Words: ["true" or ":"] or ["sleep", _] } };

    private static bool Leaves(List<ShellNode> nodes) => nodes.Exists(static node => node switch
    {
        Simple simple => IsJump(simple.Words) && simple.Words[0] != "continue",
        Block block => Leaves(block.Body),
        _ => false,
    });
}
