using static MgrPlatform.Placement.Shell.ShellNode;

namespace MgrPlatform.Placement.Shell;

/// <summary>Finds the test that ends a loop. It is the loop's condition, or in an endless loop the guard of <c>break</c>.</summary>
internal static class LoopExit
{
    public static bool IsJump(IReadOnlyList<string> words) => words is ["break" or "continue", ..] or ["return"] or ["return", "0"];

    /// <returns>Null unless the loop ends when one command or pipeline succeeds.</returns>
    public static ShellNode? FindTest(WhileLoop loop)
    {
        if (!IsEndless(loop))
        {
            return IfSuccessEndsLoop(loop.Condition, endsWhenTrue: loop.IsUntil);
        }

        var guard = loop.Body.OfType<Branch>().FirstOrDefault(static branch => Leaves(branch.Then) || Leaves(branch.Else));
        return guard is null ? null : IfSuccessEndsLoop(guard.Condition, endsWhenTrue: Leaves(guard.Then));
    }

    public static ScriptLoop Describe(WhileLoop loop, List<ScriptCommand> commands)
    {
        // The test describes the end of the loop only if nothing else can end it. An endless loop has one jump, which the test guards.
        var jumps = commands.RemoveAll(static command => IsJump(command.Words));
        var expectedJumps = IsEndless(loop) ? 1 : 0;
        var hasOtherExit = jumps != expectedJumps || commands.Exists(static command => command.Words is ["return", ..]);

        // Each part of the test's pipeline must have become exactly one command.
        var test = commands.FindAll(static command => command.IsLoopTest);
        var parts = FindTest(loop) is Pipeline pipeline ? pipeline.Parts.Count : 1;
        var isUnderstood = !hasOtherExit && test.Count == parts;
        return new ScriptLoop(commands, isUnderstood ? test : []);
    }

    /// <summary>Returns the condition if the loop ends when its command succeeds, as in <c>until CMD</c> and <c>while ! CMD</c>.</summary>
    private static ShellNode? IfSuccessEndsLoop(ShellNode? condition, bool endsWhenTrue)
    {
        var isNegated = condition is Pipeline { IsNegated: true };
        var endsOnSuccess = isNegated ? !endsWhenTrue : endsWhenTrue;
        var isCommand = condition is Simple or Pipeline;
        return isCommand && endsOnSuccess ? condition : null;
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
