using System.Text;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli;

/// <summary>
/// Shows on the terminal's last line what has been awaited for more than a second. As a writer, it erases that line before it passes a
/// message on. Standard output must not be written during a wait. Thread-safe.
/// </summary>
/// <param name="terminal">Standard error without the filter for control characters; null to show nothing.</param>
internal sealed class WaitIndicator(TextWriter? terminal, TextWriter messages, TimeProvider time) : TextWriter
{
    private const string EraseLine = "\r\e[K";
    private const string WrapOff = "\e[?7l"; // A wrapped line could not be erased.
    private const string WrapOn = "\e[?7h";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly List<Wait> _waits = [];
    private bool _isShown;

    public static WaitIndicator Hidden => new(terminal: null, Null, TimeProvider.System);

    public override Encoding Encoding => messages.Encoding;

    /// <summary>On a terminal, the result replaces <see cref="Console.Error"/> for the rest of the process.</summary>
    public static WaitIndicator Install()
    {
        // With piped output, a pager may be drawing on the same terminal.
        if (Console.IsErrorRedirected || Console.IsOutputRedirected || Environment.GetEnvironmentVariable("TERM") == "dumb")
        {
            return Hidden;
        }

        var unfiltered = new StreamWriter(Console.OpenStandardError()) { AutoFlush = true };
        var indicator = new WaitIndicator(unfiltered, Console.Error, TimeProvider.System);
        Console.SetError(indicator);
        return indicator;
    }

    /// <param name="subject">What follows "Waiting for".</param>
    /// <returns>Ends the wait when it is disposed.</returns>
    public IDisposable? Begin(string subject)
    {
        if (terminal is null)
        {
            return null;
        }

        lock (_lock)
        {
            var wait = new Wait(this, ControlCharacters.Replace(subject));
            _waits.Add(wait);
            wait.Timer = time.CreateTimer(_ => Tick(wait), null, Period, Period);
            return wait;
        }
    }

    /// <summary>Like <see cref="Begin"/>, but only during another wait. Background work does not delay the reply.</summary>
    public IDisposable? BeginNested(string subject)
    {
        lock (_lock)
        {
            return _waits.Count > 0 ? Begin(subject) : null;
        }
    }

    public async Task<T> ForAsync<T>(string subject, Func<Task<T>> work)
    {
        using var wait = Begin(subject);
        return await work();
    }

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        lock (_lock)
        {
            Erase();
            messages.Write(value);
        }
    }

    private void Tick(Wait wait)
    {
        lock (_lock)
        {
            wait.Seconds++;

            // The newest wait is the most specific one, such as the statistics that a command needs.
            if (wait == _waits.FindLast(static other => other.Seconds > 0))
            {
                Draw($"{EraseLine}{WrapOff}Waiting for {wait.Subject} ({wait.Seconds} s){WrapOn}");
                _isShown = true;
            }
        }
    }

    private void End(Wait wait)
    {
        lock (_lock)
        {
            // The outermost wait takes the others with it: a module may still be fetching data when its reply is printed.
            var isOutermost = _waits.IndexOf(wait) == 0;
            _waits.RemoveAll(other => isOutermost || other == wait);
            if (isOutermost || wait.Seconds > 0)
            {
                Erase();
            }
        }
    }

    private void Erase()
    {
        if (_isShown)
        {
            Draw(EraseLine);
            _isShown = false;
        }
    }

    private void Draw(string text)
    {
        try
        {
            terminal?.Write(text);
        }
        catch (IOException)
        {
            // The terminal was closed. An exception on the timer's thread would end the process.
        }
    }

    private sealed class Wait(WaitIndicator owner, string subject) : IDisposable
    {
        public string Subject => subject;

        public int Seconds { get; set; }

        public ITimer? Timer { get; set; }

        public void Dispose()
        {
            Timer?.Dispose();
            owner.End(this);
        }
    }
}
