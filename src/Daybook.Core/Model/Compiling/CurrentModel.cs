namespace Daybook.Core.Model;

/// <summary>The model that a book uses now. What a command or a read begins with, it keeps to its end.</summary>
internal sealed class CurrentModel(BookModel first, InjectedObjects objects)
{
    private readonly Lock _gate = new();
    private volatile BookModel _now = first;
    private volatile BookNaming? _naming;
    private int _removals;
    private int _erasures;

    public UnknownNames UnknownNames => LazyInitializer.EnsureInitialized(ref field, () => new(Objects));

    /// <summary>Raised after <see cref="Now"/> was set.</summary>
    public event Action? Changed;

    /// <summary>What the program itself has registered. Other processes of the book have the same.</summary>
    public BookModel First { get; } = first;

    /// <summary>What was made of the application's classes.</summary>
    public InjectedObjects Objects => objects;

    /// <summary>The scope in which the calling code uses the book.</summary>
    public AmbientTenant Ambient { get; init; } = new();

    /// <summary>The tenants that are suspended or deleted.</summary>
    public ClosedTenants Tenants { get; } = new();

    /// <summary>The aggregates that are deleted. Only a process that owns a partition or stands in reads them.</summary>
    public Tombstones Tombstones { get; } = new();

    /// <summary>How the claims of unique values are named.</summary>
    public ClaimNaming Claims { get; } = new();

    /// <summary>Changes when this process learns that stored events were redacted or deleted.</summary>
    public int Removals => Volatile.Read(ref _removals);

    /// <summary>Changes when data was erased without a restart of the consumers, whose earlier errors may quote it.</summary>
    public int Erasures => Volatile.Read(ref _erasures);

    public BookModel Now
    {
        get => _now;
        set
        {
            lock (_gate)
                _now = Following(value, _naming);
            Changed?.Invoke();
        }
    }

    /// <summary>How the book spells keys; null until this process knows.</summary>
    public BookNaming? Naming
    {
        get => _naming;
        set
        {
            lock (_gate)
            {
                Following(First, value);
                Following(_now, value);
                _naming = value;
            }
        }
    }

    /// <summary>Guards the values of members that the model lacks; null in a client, and until the store is open.</summary>
    public MemberGuard? Members { get; set; }

    /// <summary>Whether it is replaced while the book runs. Then a command that failed on the earlier one is sent again.</summary>
    public bool MayChange { get; set; }

    public void NoteRemoval() => Interlocked.Increment(ref _removals);

    public void NoteErasure() => Interlocked.Increment(ref _erasures);

    /// <summary>Does something with the present model, whose behaviours and preparations stay usable meanwhile. What fails has no effect;
    /// if the model was replaced before, that may be the reason, and it is done again with the next one.</summary>
    public async ValueTask<TResult> UseAsync<TResult>(Func<BookModel, ValueTask<TResult>> use)
    {
        while (true)
        {
            var model = CommandBegins();
            try
            {
                return await use(model).ConfigureAwait(false);
            }
            catch (DaybookException) when (Now != model)
            {
            }
            finally
            {
                model.CommandEnds();
            }
        }
    }

    private static BookModel Following(BookModel model, BookNaming? naming)
    {
        foreach (var aggregate in naming?.Chosen == KeyNaming.Preview ? model.Aggregates : [])
            aggregate.FollowPreview();
        return model;
    }

    private BookModel CommandBegins()
    {
        while (true)
        {
            var model = Now;
            model.CommandBegins();
            if (model == Now)
                return model;
            model.CommandEnds(); // it was replaced before this command was counted
        }
    }
}
