namespace QuorumLock.Internal;

/// <summary>Grants locks in the order of their calls.</summary>
internal sealed class MemoryLocks
{
    private readonly List<MemoryLease> all = []; // the holders and waiters of all names
    private long lastFencingToken;

    public QuorumLockError? Failure { get; set; }

    public void Add(MemoryLease lease)
    {
        if (this.Failure is { } failure)
        {
            lease.Refuse(new QuorumLockException(failure, $"InMemoryLocks.Failure is {failure}."));
            return;
        }
        lock (this.all)
        {
            this.all.Add(lease);
            this.Serve(lease.Request.Names);
        }
    }

    public void Remove(MemoryLease lease)
    {
        lock (this.all)
        {
            this.all.Remove(lease);
            this.Serve(lease.Request.Names);
        }
    }

    /// <summary>Refuses those of these calls that still wait.</summary>
    public void Withdraw(Predicate<MemoryLease> isChosen, Exception? error)
    {
        lock (this.all)
        {
            var waiting = this.all.FindAll(lease => isChosen(lease) && !lease.Answered.IsCompleted);
            this.all.RemoveAll(waiting.Contains);
            waiting.ForEach(lease => lease.Refuse(error));
            waiting.ForEach(this.Remove);
        }
    }

    public void Lose(Predicate<MemoryLease> isChosen, LossCause cause)
    {
        List<MemoryLease> held;
        lock (this.all)
        {
            held = this.all.FindAll(lease => isChosen(lease) && lease.Answered.IsCompleted);
        }
        LossSignals.LoseAll(held, cause);
        if (cause != LossCause.Shutdown)
        {
            held.ForEach(this.Remove);
        }
    }

    private void Serve(string[] names)
    {
        foreach (var lease in this.all.Where(each => !each.Answered.IsCompleted && each.Request.Names.Any(names.Contains)))
        {
            var wanted = lease.Request;
            var room = wanted.Mode == LockMode.Shared ? int.MaxValue : Math.Max(wanted.Permits, 1);
            var ahead = this.all.TakeWhile(each => each != lease).Where(each => each.Request.Names.Any(wanted.Names.Contains));
            if (ahead.Take(room).Count() < room && ahead.All(each => each.Answered.IsCompleted && each.Request.Mode == wanted.Mode))
            {
                lease.BeginHold(lease.Backend.Fencing ? ++this.lastFencingToken : null);
            }
        }
    }
}
