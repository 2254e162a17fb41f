using Jint;
using Jint.Native;
using Jint.Runtime;

namespace MgrPlatform.Script;

/// <summary>Carries one value of the script across <c>await</c>, as AsyncLocalStorage does on Node.js. For the engine's thread.</summary>
internal sealed class AsyncFlow : JobCallbackHooks
{
    public JsValue Current { get; set; } = JsValue.Undefined;

    protected override object? Capture(Engine engine) => Current.IsUndefined() ? null : Current;

    protected override object? Enter(Engine engine, object hostDefined)
    {
        var previous = Current;
        Current = (JsValue)hostDefined;
        return previous;
    }

    protected override void Exit(Engine engine, object? token) => Current = (JsValue)token!;
}
